using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Serving;

/// <summary>Scores objects of one type. Thread-safe.</summary>
internal interface IRowScorer<TRow>
{
    Prediction Score(TRow row);

    /// <summary>Reads each row before it asks for the next, because a reader or cursor reuses its row.</summary>
    IReadOnlyList<Prediction> ScoreAll(IEnumerable<TRow> rows);
}

/// <summary>Computes the scores of encoded rows with a network that needs libtorch. Thread-safe.</summary>
internal interface IFeatureScorer
{
    /// <returns>The same number of scores for each row.</returns>
    double[] Score(ReadOnlySpan<float> features, int rows);
}

/// <summary>Applies a model of any kind to a program's objects and images. Thread-safe.</summary>
/// <param name="Name">The model's name in messages.</param>
/// <param name="Model">Null if the file does not describe the model's inputs.</param>
internal sealed record ModelEngine(string Name, TableModel? Model)
{
    public Schema? Schema => Model?.Schema;

    /// <summary>The columns that the model reads.</summary>
    public IReadOnlyList<string> Columns =>
        Model is null ? [] : [.. Model.Schema.Columns.SelectMany(ListParts).Union(ListFurtherColumns(Model))];

    /// <summary>The names of the scores; empty if the scores are not the probabilities of classes.</summary>
    public IReadOnlyList<string> Classes { get; init; } = Model?.Schema.Label.Classes ?? [];

    private IReadOnlyList<double> Coverages { get; init; } = [];

    private Lazy<IFeatureScorer>? Network { get; init; }

    /// <param name="load">Is called when the network is first needed.</param>
    public static ModelEngine ForNetwork(string name, Schema? schema, Func<IFeatureScorer> load)
    {
        var network = new Lazy<IFeatureScorer>(load);
        TableModel? model =
            schema is null ? null : NetworkModel.Wrap(schema, rows => network.Value.Score(rows.Encoded, rows.Count));
        return new ModelEngine(name, model) { Network = network };
    }

    /// <exception cref="InvalidModelException">The model cannot score such rows.</exception>
    public IRowScorer<TRow> Bind<TRow>()
    {
        TableModel model = RequireTable();

        // A missing network is reported now, and not with the first row.
        _ = Network?.Value;

        RowBinding? declared =
            RowDescriber<TRow>.Declared is { } layout ? new RowBinding(Name, model.Schema, ListInputs(layout), layout) : null;

        // In a table, a float has the digits that a file would have, which matters to a model that computes in float64.
        bool computesColumns = model.Schema.Derived is { Count: > 0 } || model.Schema.Columns.Any(IsJoinedTime);
        if (computesColumns || Forecasts(model) || model.IsFloat64)
        {
            return new ScorerPool<TRow>(() => new TableScorer<TRow>(model, CreateBound<TRow>(), Classes, Coverages));
        }

        Func<RowCells<TRow>>? createTyped = declared is null ? null : TypedCells<TRow>.Compile(model.Schema, declared);
        return new ScorerPool<TRow>(
            () => new ObjectScorer<TRow>(model, createTyped?.Invoke() ?? CreateBound<TRow>(), [.. Columns], Classes));
    }

    /// <exception cref="InvalidModelException">The model has no intervals.</exception>
    public ModelEngine WithIntervals(double[] coverages) => ForecastRequest.FindIntervalObstacle(Model) is { } obstacle
        ? throw new InvalidModelException($"{Name} has no prediction intervals: {obstacle}")
        : this with { Coverages = coverages };

    /// <exception cref="ArgumentException">The model has no such column.</exception>
    public ModelEngine WithConfirmedValues(string[] columns)
    {
        TableModel model = RequireTable();
        string[] known = [.. model.Schema.Columns.Select(column => column.Name)];
        if (Array.Find(columns, name => !DataRequest.Names(known, name)) is { } unknown)
        {
            throw new ArgumentException($"{Name} has no column \"{unknown}\".", nameof(columns));
        }

        return this with { Model = model with { Ranges = model.Ranges.Except(columns) } };
    }

    /// <inheritdoc cref="TableScorer{TRow}.Forecast"/>
    public (ForecastStep[] Steps, ForecastTrace Trace) Forecast<TRow>(IEnumerable<TRow> rows) =>
        Model is not null && Forecasts(Model)
            ? new TableScorer<TRow>(Model, CreateBound<TRow>(), Classes, Coverages).Forecast(rows)
            : throw new InvalidModelException($"{Name} is not a forecast. Call Predict, or train one with Job.Forecast.");

    /// <exception cref="InvalidModelException">The model does not forecast a number.</exception>
    public ForecastTrace Trace<TRow>(IEnumerable<TRow> rows) => ForecastRequest.FindChartObstacle(Model) is { } obstacle
        ? throw new InvalidModelException($"The predictions of {Name} cannot be drawn: {obstacle}")
        : Forecast(rows).Trace;

    public Prediction ScoreImage(ReadOnlySpan<byte> file)
    {
        if (Model is not { Schema.Picture: { } shape })
        {
            throw new InvalidModelException($"{Name} was not trained on images. Call Predict with a row.");
        }

        var image = new InputBlock(Model.Features);
        image.Add(written: []);
        try
        {
            ImageFile.Read(file, shape, image.Encoded, Model.Schema.ImageDepth);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new Prediction($"the image cannot be read: {error.Message.TrimEnd('.')}");
        }

        double[] scores = Model.Score(image);
        return image.Problems[0] is { } problem ? new Prediction(problem) : new Prediction(scores, Classes);
    }

    /// <summary>Returns an engine whose scores are the encoded features.</summary>
    public ModelEngine CreateEncoder() => RequireTable() is { Features.Gaps: GapPolicy.Fill } model
        ? new ModelEngine(Name, NetworkModel.Wrap(model.Schema, rows => [.. rows.Encoded]) with { Ranges = model.Ranges })
        {
            Classes = [],
        }
        : throw new InvalidModelException($"{Name} is no network, so it has no encoded features. Call Predict.");

    private static bool Forecasts(TableModel model) => model.Features is PlanFeatures { Forecast: not null };

    private static bool IsJoinedTime(SchemaColumn column) =>
        column.Kind == ColumnKind.Date && JoinedName.Parse(column.Name) is not null;

    private static IReadOnlyList<string> ListParts(SchemaColumn column) =>
        IsJoinedTime(column) ? JoinedName.ListColumns(column.Name) : [column.Name];

    private static string[] ListFurtherColumns(TableModel model) =>
        Forecasts(model) ? [.. model.Features.WrittenColumns, model.Schema.Label.Name] : model.Features.WrittenColumns;

    private BoundCells<TRow> CreateBound<TRow>() => new(Name, Schema!, ListInputs) { Source = "the rows" };

    /// <summary>Returns the columns to read. Rows that lack the inputs of a derived column may bring its result.</summary>
    private string[] ListInputs(RowLayout layout)
    {
        ILookup<string, string> inputs = DerivedColumn.Parse(Schema!.Derived)
            .SelectMany(each => each.Expression.Columns, (derived, input) => (derived.Name, input.Text))
            .ToLookup(each => each.Name, each => each.Text);
        bool Has(string column) => RowBinding.Supplies(layout, column);
        bool IsComputed(string column) => inputs.Contains(column) && (!Has(column) || inputs[column].All(Has));
        return [.. Columns.SelectMany(column => IsComputed(column) ? inputs[column] : [column]).DistinctBy(Wording.Key)];
    }

    private TableModel RequireTable() => Model switch
    {
        null => throw new InvalidModelException($"{Name} does not describe any columns, because it was not trained on a table "
            + "that FedActors has read. Call ToModule, and pass tensors to the module."),
        { Schema.Picture: not null } => throw new InvalidModelException($"{Name} was trained on images. Call PredictImage."),
        _ => Model,
    };
}
