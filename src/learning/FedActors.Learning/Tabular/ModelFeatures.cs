namespace FedActors.Learning.Tabular;

/// <summary>What a model does with a missing or unknown value.</summary>
internal enum GapPolicy
{
    /// <summary>The schema's fill value replaces it, and the row is encoded as for a network.</summary>
    Fill,

    /// <summary>The model has learnt what it means.</summary>
    Keep,

    /// <summary>The row gets no prediction, because the model was fitted to complete rows.</summary>
    Refuse,
}

/// <summary>The first stage of a <see cref="TableModel"/>: the columns that it reads, and how they become features.</summary>
internal abstract class ModelFeatures(Schema schema, GapPolicy gaps)
{
    public Schema Schema => schema;

    public GapPolicy Gaps => gaps;

    /// <summary>How to read the true outcome; null if predictions cannot be compared with one column.</summary>
    public virtual SchemaColumn? Label => schema.Label.AsColumn();

    /// <summary>The columns beside the schema's, which are read as they are written.</summary>
    public virtual string[] WrittenColumns => [];

    /// <summary>The columns from which features are computed, beginning with the schema's.</summary>
    public virtual string[] Sources => [.. schema.Columns.Select(column => column.Name)];

    /// <summary>The columns whose values may be missing despite <see cref="GapPolicy.Refuse"/>.</summary>
    public virtual IEnumerable<string> OptionalColumns => [];

    /// <summary>The columns that an export takes as float64, because float32 would change the predictions.</summary>
    public virtual IEnumerable<string> WideColumns => [];

    /// <summary>Whether a row can be scored without a value in any of the schema's columns.</summary>
    public virtual bool MayLackAll => false;

    /// <summary>Whether all rows form one block, because a prediction depends on the other rows.</summary>
    public bool IsOneBlock { get; init; }

    /// <summary>Completes the problems and true outcomes of rows that are about to be scored.</summary>
    public virtual void Prepare(InputBlock rows)
    {
    }

    /// <summary>Says why a row's scores are not finite.</summary>
    public virtual string DescribeFailure(InputBlock rows, int row) =>
        "the model's output is not finite: training has diverged, or the row's numbers are too large";

    /// <summary>Adds the nodes that compute the features, and returns their names.</summary>
    /// <param name="columns">For each of the schema's columns, float64[rows, 1] as in <see cref="InputBlock.GetValues"/>.</param>
    /// <exception cref="UsageException">ONNX cannot compute the features.</exception>
    public abstract string[] Export(OnnxGraph graph, string[] columns);
}
