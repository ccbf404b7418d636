using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>A site's rows under a feature plan. Row numbers refer to the rows that a model can learn from.</summary>
internal sealed class ContestRows
{
    /// <summary>Stands for all training rows.</summary>
    public const int NoFold = -1;

    private const double TestShareMax = 1.0 / 3;

    private readonly TreeProblem _raw;
    private readonly ISiteData _table, _columns;
    private readonly double[] _labels;
    private readonly bool _hidesSmallCells;
    private SparseRows? _design;

    /// <param name="labels">The labels of the whole table, which may be capped. They do not decide a row's side.</param>
    public ContestRows(TreeProblem raw, AdditiveBasis basis, ISiteData data, double[] labels)
    {
        (_raw, Basis, _hidesSmallCells) = (raw, basis, PooledQuantiles.HidesSmallCells(data) && data.CellMin > 1);
        (_table, _labels) = (data, labels);
        _columns = SelectColumns(ReadColumn);
        Series = FindSeries();
        History = DrawOrigins(Series);
        Sources = basis.Plan.Series is { Horizon: > 0 } ? FindForecastRows(data) : [.. Enumerable.Range(0, data.Rows)];
        Data = Sources.Length == data.Rows ? data : data.Subset(Sources);
        _raw = basis.Plan.StartsAtOrigin ? WidenTestRows(raw, Data) : raw;
        Outcomes = Sources.Length == data.Rows ? labels : Array.ConvertAll(Sources, row => labels[row]);
    }

    public AdditiveBasis Basis { get; }

    /// <inheritdoc cref="ContestQuery.SlotMoves"/>
    public int[][] SlotMoves { get; init; } = [];

    /// <summary>The table's own columns.</summary>
    public ISiteData Data { get; }

    public PlannedRows Planned => field ??= ComputeFeatures(_columns, History);

    /// <summary>The label's cells.</summary>
    public double[] Outcomes { get; }

    /// <summary>What the model learns: the outcomes, or the corrections that a smoothed forecast would need.</summary>
    public double[] Labels =>
        field ??= Planned.Simple?.Zip(Outcomes, (simple, outcome) => simple.ToCorrection(outcome)).ToArray() ?? Outcomes;

    /// <summary>The whole table; null if the rows have no order in time.</summary>
    public SeriesTable? Series { get; }

    /// <summary>The past of the whole table; null if the rows have no order in time.</summary>
    public SeriesHistory? History { get; }

    /// <summary>Each row's number in the whole table.</summary>
    public int[] Sources { get; }

    public int[] Training => Divide(NoFold).Training;

    /// <summary>The terms without scarce slots. A site that hides small cells has no term of only a few of its people.</summary>
    public SparseRows Design => _design ??= CreateDesign();

    /// <summary>
    /// The features for pooled statistics. One extreme value enters the windows of many rows, where it would no longer look
    /// rare, so the past is read from capped columns.
    /// </summary>
    public NumberColumn[] PooledFeatures => field ??= CapPast();

    /// <summary>Makes room for the trees. The design is made again if a newcomer reopens the linear fits.</summary>
    public void ReleaseDesign() => _design = null;

    public bool Matches(AdditiveBasis basis, double[] labels, int[][] moves) => Basis == basis && _labels == labels
        && moves.Length == SlotMoves.Length && moves.Zip(SlotMoves).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second));

    /// <summary>Counts the people of the training rows in each slot of each feature.</summary>
    public long[][] CountPeopleBySlot() =>
        ScarceSlots.CountPeople(Basis.Plan, Planned, Training, _raw.Study.Fit.SelectPeople(Data.People, Data.Rows));

    /// <summary>Divides the training rows for a fold. Without a fold, the test rows are held out.</summary>
    public TrainingRows Divide(int fold) => fold switch
    {
        NoFold => TrainingRows.Of(_raw, Data),
        >= 0 and < TrainingRows.TrialFolds => TrainingRows.ForTrial(_raw, Data, fold),
        _ => throw new DisclosureException("the query names a fold that does not exist"),
    };

    /// <summary>Returns the validation rows that the site may score. They are never test rows.</summary>
    public int[] SelectValidation(int fold) => fold == NoFold ? [] : Divide(fold).Scored;

    /// <summary>
    /// Returns a slow site's share of some rows. It is spread evenly over the labels, differs by fold, and is the same in every
    /// round, so that a fit converges. A site that hides small cells takes all rows, because a sample has other rare terms.
    /// </summary>
    public int[] Sample(int[] rows, int fold, int stride)
    {
        stride = Math.Min(stride, rows.Length / Data.People.RowsMin(Data.CellMin));
        if (stride <= 1 || _hidesSmallCells)
        {
            return rows;
        }

        return Data.Cached((this, rows, fold, stride), () =>
        {
            ulong[] keys = HashContents();
            return rows.OrderBy(row => (Labels[row], keys[row])).Where((_, rank) => (rank + fold) % stride == 0).ToArray();
        });
    }

    public HeldOut PredictTestRows(PlannedModel model)
    {
        int[] test = Divide(NoFold).HeldOut;
        return HeldOut.Of(TrainedFolds.TargetOf(_raw.Classes), [Predict(model, test)]).From(Data, test);
    }

    public Predicted Predict(PlannedModel model, int[] rows) =>
        new(new PlannedScorer(Basis.Plan, model).Predict(Planned.Subset(rows)), SelectOutcomes(rows));

    /// <summary>Returns a hash of each row's cells.</summary>
    public ulong[] HashContents() => Array.ConvertAll(RowContents.Hash(_raw.Study, Data), ContentHash.Mix);

    public double[] SelectLabels(int[] rows) => Array.ConvertAll(rows, row => Labels[row]);

    public double[] SelectOutcomes(int[] rows) => Array.ConvertAll(rows, row => Outcomes[row]);

    /// <summary>Returns the features of some rows of a forecast from other origins, and the history with those origins.</summary>
    public (PlannedRows Features, SeriesHistory History) MoveOrigins(int[] rows, StepRange steps)
    {
        int[] sources = Array.ConvertAll(rows, row => Sources[row]);
        var history = new SeriesHistory(Basis.Plan, Series!, steps, sources);
        return (PlannedRows.Compute(Basis.Plan, _columns, history).Subset(sources), history);
    }

    /// <summary>Short series hold out enough rows for a score. A forecast still reads them as history.</summary>
    private static TreeProblem WidenTestRows(TreeProblem raw, ISiteData data)
    {
        int wanted = Extremes.ChooseThreshold(data.CellMin);
        if (raw.Options.TestShare == 0 || data.Times is not { } times || times.Length < wanted)
        {
            return raw;
        }

        double first = times.OrderDescending().ElementAt(wanted - 1);
        double share = (double)times.Count(time => time >= first) / times.Length;
        return share > raw.Options.TestShare && share <= TestShareMax
            ? new TreeProblem(raw.Options with { TestShare = share }, raw.Study, growsTrees: false)
            : raw;
    }

    /// <summary>Smoothing takes time, so the plans of a contest share it.</summary>
    private SeriesTable? FindSeries()
    {
        FeaturePlan plan = Basis.Plan;
        if (plan.Smoothing is not { } rules)
        {
            return plan.Series is null ? null : new SeriesTable(plan, _columns);
        }

        object key = (
            _labels, plan.Series, rules.IsAmount, rules.HasSignedSeries, rules.ReplacesOutliers,
            Sha256Digest.Of(PackedFloats.Pack(rules.SharedSeason ?? [])));
        return _table.Cached(key, () => new SeriesTable(plan, _columns));
    }

    /// <summary>A row has one origin, so that it counts once in each sum and a longer horizon costs no more.</summary>
    private SeriesHistory? DrawOrigins(SeriesTable? series) =>
        series is null ? null : new SeriesHistory(Basis.Plan, series, new StepRange(1, Basis.Plan.Series!.Horizon));

    private PlannedRows ComputeFeatures(ISiteData columns, SeriesHistory? history)
    {
        var all = PlannedRows.Compute(Basis.Plan, columns, history);
        return Sources.Length == all.Count ? all : all.Subset(Sources);
    }

    private NumberColumn ReadColumn(string name) => name == _raw.Label.Name ? NumberColumn.Wrap(_labels) : _table.ColumnOf(name);

    private SiteData SelectColumns(Func<string, NumberColumn> read)
    {
        string[] names = [.. Basis.Plan.Inputs.Select(column => column.Name).Union([_raw.Label.Name, Study.SeriesColumn])];
        return new SiteData(_table.Rows, names.ToDictionary(name => name, read))
        {
            Texts = names.Where(name => _table.TextsOf(name) is not null)
                .ToDictionary(name => name, name => _table.TextsOf(name)!),
        };
    }

    private NumberColumn[] CapPast()
    {
        Dictionary<string, double[]> capped = Basis.Plan.Features.Where(feature => feature.ReadsPast)
            .Select(feature => feature.Column).Distinct().Where(name => _raw.Study.Column(name).Levels is null)
            .ToDictionary(name => name, name => Extremes.Cap(ReadColumn(name).Unpack(), _table));
        if (capped.All(column => column.Value == ReadColumn(column.Key).Unpack()))
        {
            return Planned.Features;
        }

        SiteData columns =
            SelectColumns(name => capped.GetValueOrDefault(name) is { } cells ? NumberColumn.Wrap(cells) : ReadColumn(name));
        PlannedRows past = ComputeFeatures(columns, DrawOrigins(new SeriesTable(Basis.Plan, columns)));
        return [.. Basis.Plan.Features.Select((feature, at) => (feature.ReadsPast ? past : Planned).Features[at])];
    }

    /// <summary>Keeps the rows with enough history, and one row for each time of a series, whatever the table's order.</summary>
    private int[] FindForecastRows(ISiteData data)
    {
        ulong[] contents = RowContents.Hash(_raw.Study, data);
        var nearest = new SeriesHistory(Basis.Plan, Series!, new StepRange(1, 1));
        return
        [
            .. Enumerable.Range(0, data.Rows).Where(nearest.HasHistory).OrderBy(row => contents[row])
                .DistinctBy(row => (nearest.SeriesOf(row), nearest.Times[row])).Order(),
        ];
    }

    private SparseRows CreateDesign()
    {
        int[][] moves = _hidesSmallCells
            ? Array.ConvertAll(CountPeopleBySlot(), people => ScarceSlots.ChooseMove(people, _raw.Study.Fit))
            : SlotMoves;
        var design = new SparseRows(Basis, Planned, offset: 0, Planned.Count, moves);
        design.Omitted = _hidesSmallCells ? FindRareTerms(design) : null;
        return design;
    }

    private bool[] FindRareTerms(SparseRows all)
    {
        int[] people = new int[all.Width], lastPerson = [.. Enumerable.Repeat(-1, all.Width)];
        TermRow own = all.CreateRow();
        foreach (int row in Training.OrderBy(row => Data.People[row]))
        {
            all.Read(row, own);
            foreach (int term in own.Terms.Take(own.Count).Where((_, at) => own.Values[at] != 0))
            {
                people[term] += lastPerson[term] == Data.People[row] ? 0 : 1;
                lastPerson[term] = Data.People[row];
            }
        }

        return [.. people.Select((count, term) => term > 0 && count < Data.CellMin)];
    }
}
