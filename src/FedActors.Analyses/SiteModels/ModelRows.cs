using FedActors.Analyses.SavedModels.Blended;

namespace FedActors.Analyses.SiteModels;

/// <summary>A site's rows as one model reads them, in the order of <see cref="OwnRows.Lines"/>.</summary>
internal sealed class ModelRows
{
    private const int BlockRows = 1024;

    private readonly PackedInputs _all;

    /// <exception cref="MalformedInputException">The table lacks a column of the model, or has changed.</exception>
    public ModelRows(TableModel model, Table table, OwnRows own, CancellationToken cancellation)
    {
        table = JoinedTime.AddForModel(table.By(model.Schema, isReadNext: false), model.Schema);
        if (table.PlaceOf(Study.SiteColumn) is null && model.Schema.Columns.Any(column => StudyNeeds.IsSite(column.Name)))
        {
            table = table.With(table.Options, [Study.SiteColumn], (_, _) => own.Site);
        }

        (Model, _all) = (model, new(model.Features, own.Lines.Length, ReadBlocks(model, table, own.Lines, cancellation)));
    }

    public TableModel Model { get; }

    /// <summary>Each row's class or value; NaN if it has none, or if the model cannot score the row.</summary>
    public double[] Outcomes => field ??= [.. Divide(Enumerable.Range(0, _all.Truths.Length)).SelectMany(block =>
    {
        // Trees and splines give any row a finite score, and take long to compute.
        if (Model.Features.Gaps == GapPolicy.Keep)
        {
            Model.Features.Prepare(block);
        }
        else
        {
            Model.Score(block);
        }

        return block.Truths.Zip(block.Problems, (truth, problem) => problem is null ? truth : double.NaN);
    })];

    public PredictionTarget Target => TrainedFolds.TargetOf(Model.Schema.Label.Classes.Count);

    /// <summary>The schema's columns and the label, with their values.</summary>
    public IEnumerable<(SchemaColumn Column, double[] Values)> ListColumns()
    {
        var inputs = Model.Schema.Columns.Select((column, at) => (column, _all.CopyColumn(at)));
        return Model.Features.Label is { } label ? inputs.Append((label, [.. _all.Truths])) : inputs;
    }

    public InputBlock Select(int[] rows) => _all.Select(rows);

    /// <summary>Returns each row's value, or the position of its class among some classes.</summary>
    public double[] CodeOutcomes(int[] rows, int[] classes) =>
        Array.ConvertAll(rows, row => classes is [] ? Outcomes[row] : Array.IndexOf(classes, (int)Outcomes[row]));

    /// <inheritdoc cref="MarginMap.Centre"/>
    public double[] CentreMargins(int[] rows, int[] classes) =>
        MarginMap.Centre(Model.Link.Margins, classes).Apply([.. Divide(rows).SelectMany(Model.ComputeMargins)]);

    /// <param name="model">A model that reads rows as <see cref="Model"/> does.</param>
    public HeldOut Predict(TableModel model, int[] rows) =>
        Pair(Target, Score(model, rows), Array.ConvertAll(rows, row => Outcomes[row]));

    /// <inheritdoc cref="Predict"/>
    public double[] Score(TableModel model, int[] rows) => [.. Divide(rows).SelectMany(model.Score)];

    /// <param name="scores">For each row, a number or the probability of every class.</param>
    public static HeldOut Pair(PredictionTarget target, double[] scores, double[] outcomes)
    {
        double[] values = target.Kind == PredictionKind.Probability ? [.. scores.Where((_, at) => at % 2 == 1)] : scores;
        return HeldOut.Of(target, [new Predicted(values, outcomes)]);
    }

    private static IEnumerable<InputBlock> ReadBlocks(TableModel model, Table table, long[] lines, CancellationToken cancellation)
    {
        // The run has asked its questions about these rows, and scores all of them.
        var encoder = new RowEncoder(table, model with { Ranges = TrainedRanges.None }, kept: []);
        (InputBlock block, int next) = (new(model.Features), 0);
        foreach (CellRows cells in table.EachRow().Where(cells => next < lines.Length && cells.Line == lines[next]))
        {
            encoder.Add(cells, block);
            if (++next == lines.Length || block.Count == BlockRows)
            {
                cancellation.ThrowIfCancellationRequested();
                yield return block;
                block.Clear();
            }
        }

        if (next != lines.Length)
        {
            throw new MalformedInputException(table.Profile.Source, "the file has changed since the run read it.");
        }
    }

    private IEnumerable<InputBlock> Divide(IEnumerable<int> rows) => rows.Chunk(BlockRows).Select(Select);
}
