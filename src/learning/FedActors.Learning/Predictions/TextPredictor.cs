namespace FedActors.Learning.Predictions;

/// <summary>Predicts the character that follows each line of a text file.</summary>
internal sealed class TextPredictor(TextOptions options, string path, Action<float[], double[]> score) : IPredictor
{
    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public IReadOnlyList<string> Notes => [];

    public ModelMetrics? Metrics => null;

    /// <summary>Returns the inputs and classes of a model that was trained on text.</summary>
    public static Schema SchemaOf(TextOptions options) => new()
    {
        Columns = [.. Enumerable.Range(1, options.Length).Select(at => new SchemaColumn($"character {at}", ColumnKind.Number))],
        Label = new SchemaLabel("next character") { Classes = new Alphabet(options.Characters).Names },
    };

    public IEnumerable<Prediction> Run()
    {
        var alphabet = new Alphabet(options.Characters);
        foreach (string line in TextExamples.Open(path, options.Encoding).ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
        {
            var answer = new Prediction(++Rows, [line]);
            var scores = new double[alphabet.Count];
            if (line.Length == 0)
            {
                Unscored++;
                yield return answer with { Problem = "the line is empty" };
                continue;
            }

            score([.. line.TakeLast(options.Length).Select(character => (float)alphabet[character])], scores);
            yield return answer with { Scores = scores, Class = Array.IndexOf(scores, scores.Max()) };
        }
    }
}
