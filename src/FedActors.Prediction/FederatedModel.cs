using FedActors.Analyses.SavedModels.Planned;

namespace FedActors;

/// <summary>
/// A trained model of any kind, in memory. It encodes and scores objects as <c>fedactors predict</c> does a table's rows. It is
/// immutable and thread-safe.
/// </summary>
/// <remarks>
/// A row is an object, a dictionary, a JSON object, a <c>DataRow</c> or an <c>IDataRecord</c>. Its members are matched to the
/// model's columns by name, ignoring case, spaces and underscores. Use <c>[Column("name")]</c> if a name differs. Other members
/// are not read.
/// </remarks>
/// <example>
/// <code>
/// var model = FederatedModel.Load("model.safetensors");
/// Prediction answer = model.Predict(new { Age = 61, Smoker = true });
/// Console.WriteLine($"{answer.Class}: {answer.Probability:P0}");
/// </code>
/// </example>
public sealed class FederatedModel
{
    private const string DigestNote = "fedactors.digest";

    private readonly byte[] _content;
    private readonly ModelEngine _engine;

    // The IRowScorer of each type of row.
    private readonly ConcurrentDictionary<Type, object> _scorers = new();

    // The same model, whose scores are its features.
    private FederatedModel? _encoder;

    private FederatedModel(byte[] content, SavedModel saved, ModelEngine engine) =>
        (_content, Saved, _engine) = (content, saved, engine);

    /// <summary>The column that the model predicts; null if it has none, as an autoencoder does.</summary>
    public string? Label => Schema?.Label.Name is { } name and not DataRequest.NoLabel ? name : null;

    /// <summary>The classes, in the order of <see cref="Prediction.Scores"/>; empty if the model predicts a number.</summary>
    public IReadOnlyList<string> Classes => _engine.Classes is [_, ..] scored ? scored : Schema?.Label.Classes ?? [];

    /// <summary>The columns that the model reads, in the order of <see cref="Encode{TRow}"/>.</summary>
    public IReadOnlyList<string> Columns => field ??= _engine.Columns;

    /// <summary>The SHA-256 digest of the model's tensors. Equal models have equal digests, whichever run made them.</summary>
    public string Digest => field ??= $"{new TensorFile(Saved.ReadWeights().Stored.Tensors).Digest()}";

    internal SavedModel Saved { get; }

    internal Schema? Schema => _engine.Schema;

    /// <summary>Reads a model file, or the model in a run's directory.</summary>
    /// <exception cref="InvalidModelException">The file is missing, unreadable or damaged.</exception>
    public static FederatedModel Load(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (!Path.Exists(path))
        {
            throw new InvalidModelException($"{Path.GetFullPath(path)} does not exist.");
        }

        string file = ModelErrors.Translate(() => SavedModel.FindFile(path));
        return FromBytes(ModelErrors.Translate(() => File.ReadAllBytes(file)), file);
    }

    /// <summary>Reads a model from the rest of a stream.</summary>
    /// <exception cref="InvalidModelException">The content is not a model.</exception>
    public static FederatedModel Load(Stream source)
    {
        using var copy = new MemoryStream();
        source.CopyTo(copy);
        return FromBytes(copy.ToArray(), "the stream");
    }

    /// <summary>Replaces the file atomically, so that a program which reloads it never sees half a model.</summary>
    public void Save(string path) => ResultFiles.Write(path, Save);

    /// <summary>Writes the model as a safetensors file, with all that a prediction needs and with its digest.</summary>
    public void Save(Stream destination)
    {
        using var file = new MemoryStream(_content, writable: false);
        Dictionary<string, string> notes = new(Saved.Notes) { [DigestNote] = Digest };
        SafetensorsNotes.Rewrite(file, destination, notes, Saved.Path);
    }

    /// <summary>Scores one row. A row that cannot be scored gets a <see cref="Prediction.Problem"/>.</summary>
    /// <exception cref="InvalidModelException">The type lacks a column, or the model needs a network.</exception>
    public Prediction Predict<TRow>(TRow row) => FindScorer<TRow>().Score(row);

    /// <summary>Scores many rows on the calling thread, which is faster than scoring them one by one.</summary>
    /// <returns>One prediction for each row, in order.</returns>
    /// <inheritdoc cref="Predict{TRow}"/>
    public IReadOnlyList<Prediction> PredictAll<TRow>(IEnumerable<TRow> rows) => FindScorer<TRow>().ScoreAll(rows);

    /// <summary>Forecasts each series from its last known label until the model's horizon.</summary>
    /// <param name="history">
    /// The past rows of one or more series. If the model reads columns that are known in advance, add the future rows with a null
    /// label.
    /// </param>
    /// <returns>A step for each future time of each series, and one with only a problem for each unusable row.</returns>
    /// <exception cref="InvalidModelException">The model is no forecast, or the rows do not fit it.</exception>
    public IReadOnlyList<ForecastStep> Forecast<TRow>(IEnumerable<TRow> history) => _engine.Forecast(history).Steps;

    /// <summary>Returns this forecast with <see cref="Prediction.Intervals"/> in its answers. They are not saved.</summary>
    /// <param name="coverages">The share of true values that each interval should contain, from 0.5 to 0.999.</param>
    /// <exception cref="InvalidModelException">The model has no intervals.</exception>
    public FederatedModel WithIntervals(params double[] coverages)
    {
        if (coverages is [] || !coverages.All(each => each is >= ForecastRequest.CoverageMin and <= ForecastRequest.CoverageMax))
        {
            throw new ArgumentOutOfRangeException(nameof(coverages), "Expected one or more shares from "
                + $"{ForecastRequest.CoverageMin} to {ForecastRequest.CoverageMax}, such as 0.8 for an 80 % interval.");
        }

        return WithEngine(_engine.WithIntervals([.. coverages]));
    }

    /// <summary>
    /// Returns this model without its doubts about some columns. Otherwise a row whose number looks like a missing-value code or
    /// another unit gets only a <see cref="Prediction.Problem"/>. The confirmation is not saved.
    /// </summary>
    /// <exception cref="ArgumentException">The model has no such column.</exception>
    /// <exception cref="InvalidModelException">The model was not trained on a table.</exception>
    public FederatedModel WithConfirmedValues(params string[] columns) => WithEngine(_engine.WithConfirmedValues([.. columns]));

    /// <summary>Scores the content of a PNG or JPEG file.</summary>
    /// <exception cref="InvalidModelException">The model was not trained on images, or needs a network.</exception>
    public Prediction PredictImage(ReadOnlySpan<byte> file) => _engine.ScoreImage(file);

    /// <summary>Returns the features that a network receives for a row: scaled numbers, and one flag for each category.</summary>
    /// <exception cref="InvalidModelException">The type lacks a column, or the model is no network.</exception>
    /// <exception cref="ArgumentException">The row has a value that cannot be encoded.</exception>
    public float[] Encode<TRow>(TRow row)
    {
        Prediction encoded = (_encoder ??= new(_content, Saved, _engine.CreateEncoder())).Predict(row);
        return encoded.Problem is null
            ? [.. encoded.Scores.Select(feature => (float)feature)]
            : throw new ArgumentException($"The row cannot be encoded: {encoded.Problem}.", nameof(row));
    }

    /// <summary>
    /// Returns this built-in network with the statistics of batch normalisation of a site's rows, which need no labels. Rows that
    /// cannot be encoded are an error.
    /// </summary>
    /// <exception cref="InvalidModelException">The model has no batch normalisation, or there are too few rows.</exception>
    /// <inheritdoc cref="Encode{TRow}"/>
    public FederatedModel AdaptTo<TRow>(IEnumerable<TRow> rows) => ModelErrors.Translate(() =>
    {
        RequireStatistics();
        if (Saved.Card.Architecture is null || Schema is null)
        {
            throw new InvalidModelException("This model needs your network. Call AdaptTo<YourModule> with batches of inputs.");
        }

        var adaptation = new ModelAdaptation(Schema);
        foreach (TRow row in rows)
        {
            adaptation.Add(Encode(row));
        }

        return FromBytes(adaptation.ApplyDense(Saved.ReadWeights(), Saved.ReadDense()).ToBytes(), $"the adapted {Saved.Path}");
    });

    /// <param name="name">The model's name in messages.</param>
    internal static FederatedModel FromBytes(byte[] content, string name) => ModelErrors.Translate(() =>
    {
        SavedModel saved = SavedModel.FromBytes(content, name);
        var model = new FederatedModel(content, saved, ModelEngines.Create(saved));
        if (saved.Notes.TryGetValue(DigestNote, out string? digest) && digest != model.Digest)
        {
            throw new InvalidModelException($"{name} is damaged: its tensors do not have the digest in its note {DigestNote}.");
        }

        return model;
    });

    /// <summary>Returns a model whose scores begin with these classes, in this order.</summary>
    internal FederatedModel OrderClasses(IReadOnlyList<string> first)
    {
        string[] own = [.. _engine.Classes], ordered = [.. first.Intersect(own).Union(own)];
        if (ordered.SequenceEqual(own))
        {
            return this;
        }

        TableModel model = _engine.Model! with { ScoreOrder = [.. ordered.Select(name => Array.IndexOf(own, name))] };
        return WithEngine(_engine with { Model = model, Classes = ordered });
    }

    internal ForecastTrace Trace<TRow>(IEnumerable<TRow> history) => _engine.Trace(history);

    /// <exception cref="InvalidModelException">The model has no batch normalisation.</exception>
    internal void RequireStatistics() => ModelErrors.Translate(() =>
    {
        ModelAdaptation.RequireStatistics(Saved.ReadWeights());
        return this;
    });

    /// <param name="measured">A vector with other statistics of batch normalisation.</param>
    internal FederatedModel WithStatistics(ModelVector measured) =>
        FromBytes(ModelAdaptation.Assemble(Saved.ReadWeights(), measured).ToBytes(), $"the adapted {Saved.Path}");

    internal FederatedModel WithEngine(ModelEngine engine) => new(_content, Saved, engine);

    /// <exception cref="InvalidModelException">The model cannot score such rows.</exception>
    internal IRowScorer<TRow> FindScorer<TRow>() =>
        (IRowScorer<TRow>)_scorers.GetOrAdd(typeof(TRow), static (_, engine) => engine.Bind<TRow>(), _engine);
}
