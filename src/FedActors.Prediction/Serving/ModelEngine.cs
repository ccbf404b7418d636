namespace FedActors.Serving;

/// <summary>Scores objects of one type. Thread-safe.</summary>
internal interface IRowScorer<TRow>
{
    void Score(ReadOnlySpan<TRow> rows, Span<Prediction> answers);
}

/// <summary>How one kind of model computes its predictions. Thread-safe.</summary>
/// <param name="name">The model's name in messages.</param>
/// <param name="schema">Null if the file does not describe the model's inputs.</param>
internal abstract class ModelEngine(string name, Schema? schema)
{
    public Schema? Schema => schema;

    /// <summary>The columns that the model reads.</summary>
    public virtual IReadOnlyList<string> Columns => [.. schema?.Columns.Select(column => column.Name) ?? []];

    protected string Name => name;

    /// <exception cref="InvalidModelException">The model cannot score such rows.</exception>
    public abstract IRowScorer<TRow> Bind<TRow>();

    public virtual Prediction ScoreImage(ReadOnlySpan<byte> file) =>
        throw new InvalidModelException($"{name} was not trained on images. Call Predict with a row.");

    /// <summary>Returns an engine whose scores are the encoded features.</summary>
    public virtual ModelEngine CreateEncoder() =>
        throw new InvalidModelException($"{name} is no network, so it has no encoded features. Call Predict.");

    protected Schema RequireTable() => schema switch
    {
        null => throw new InvalidModelException($"{name} does not describe any columns, because it was not trained on a table "
            + "that FedActors has read. Call ToModule, and pass tensors to the module."),
        { Picture: not null } => throw new InvalidModelException($"{name} was trained on images. Call PredictImage."),
        _ => schema,
    };
}
