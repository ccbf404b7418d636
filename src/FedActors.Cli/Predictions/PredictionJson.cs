using System.Text.Encodings.Web;

namespace FedActors.Cli.Predictions;

/// <param name="output">The destination, which is left open.</param>
/// <param name="classes">The class names; empty for regression.</param>
internal sealed partial class PredictionJson(Stream output, IReadOnlyList<string> classes, IReadOnlyList<string> kept) : IDisposable
{
    private readonly Utf8JsonWriter _json = new(output, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public bool IsFloat64 { get; init; }

    public IReadOnlyList<string> FurtherScores { get; init; } = [];

    public ExplanationNames? Explains { get; init; }

    public void Begin(ModelCard card)
    {
        _json.WriteStartObject();
        _json.WriteString("run", card.RunId);
        if (card.Round is { } round)
        {
            _json.WriteNumber("round", round);
        }
    }

    public void WriteRows(IEnumerable<Prediction> rows)
    {
        _json.WriteStartArray("predictions");
        foreach (Prediction row in rows)
        {
            Write(row);
            if (_json.BytesPending > 1 << 16)
            {
                _json.Flush();
            }
        }

        _json.WriteEndArray();
    }

    public void End(IPredictor predictor)
    {
        _json.WriteNumber("rows", predictor.Rows);
        _json.WriteNumber("unscored", predictor.Unscored);
        _json.WriteStartArray("notes");
        foreach (string note in predictor.Warnings.Concat(predictor.Notes))
        {
            _json.WriteStringValue(note);
        }

        _json.WriteEndArray();
        if (predictor.Metrics is { } metrics)
        {
            _json.WritePropertyName("metrics");
            JsonSerializer.Serialize(_json, metrics, MetricsJson.Default.ModelMetrics);
        }

        _json.WriteEndObject();
        _json.Flush();
        output.WriteByte((byte)'\n');
    }

    public void Dispose() => _json.Dispose();

    private void Write(Prediction row)
    {
        _json.WriteStartObject();
        _json.WriteNumber("line", row.Line);
        if (kept.Count > 0)
        {
            _json.WriteStartObject("kept");
            foreach ((string column, string cell) in kept.Zip(row.Kept))
            {
                _json.WriteString(column, cell);
            }

            _json.WriteEndObject();
        }

        if (row.Problem is { } problem)
        {
            _json.WriteNull("prediction");
            _json.WriteString("problem", problem);
        }
        else if (classes.Count == 0)
        {
            foreach ((string name, double score) in FurtherScores.Prepend("prediction").Zip(row.Scores))
            {
                WriteScore(name, score);
            }
        }
        else
        {
            _json.WriteString("prediction", classes[row.Class]);
            _json.WriteStartObject("probabilities");
            foreach ((string name, double score) in classes.Zip(row.Scores))
            {
                WriteScore(name, score);
            }

            _json.WriteEndObject();
        }

        if (row.Caveat is { } caveat)
        {
            _json.WriteString("problem", caveat);
        }

        if (row.Explanation is { } explanation)
        {
            ExplanationOutput.Write(_json, Explains!, explanation);
        }

        _json.WriteEndObject();
    }

    private void WriteScore(string name, double score)
    {
        if (!double.IsFinite(score))
        {
            _json.WriteNull(name);
        }
        else if (IsFloat64)
        {
            _json.WriteNumber(name, score);
        }
        else
        {
            _json.WriteNumber(name, (float)score);
        }
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(ModelMetrics))]
    private sealed partial class MetricsJson : JsonSerializerContext;
}
