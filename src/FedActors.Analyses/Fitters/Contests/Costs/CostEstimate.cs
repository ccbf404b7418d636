using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests.Costs;

/// <summary>
/// Estimates the traffic, memory and length of a contest from its plan. The sizes of answers and arrays are counted. The numbers
/// of queries and trees depend on the data, and are those of usual tables. The benchmark auto-nodes checks the estimates.
/// </summary>
internal sealed class CostEstimate(CostPlan plan, bool fitsLinear, bool wantsTrees, bool forecasts)
{
    /// <summary>The queries until the linear fits begin, those of the fits, and those after the last tree.</summary>
    public const int PlanningQueries = 7, LinearQueries = 25, ClosingQueries = 6;

    /// <summary>A packed cell of a table that has not been read.</summary>
    public const int UsualCellBytes = 3;

    // A node's own objects, and the runtime's code and stacks beside its heap.
    private const long IdleHeapBytes = 30_000_000, RuntimeBytes = 170_000_000;

    // A row's line, ids, side and folds; a cell of the linear design; the settings, profiles and buffers of a column.
    private const int RowBytes = 150, DesignCellBytes = 6, ColumnBytes = 12_000, TextBytes = 1000;

    // Garbage that waits for its collection: the least with which the collector can work, and what it adds without a limit.
    private const double NeededSlack = 1.3, UsualSlack = 1.2;

    // The usual shares of a level's nodes that a tree has, and of the bins that a number fills.
    private const double NodeShare = 0.8, BinShare = 0.8;

    // The counts that find a number's edges, and the envelope of an answer.
    private const int EdgeCounts = 20_000, EnvelopeBytes = 300;

    // A query's fixed cost equals a linear pass over this many cells. An iteration of the trees costs a share of such a pass.
    private const double CellsPerQuery = 500_000, TreePassShare = 0.2;

    private readonly ContestSize _size = plan.Size;

    public bool FitsLinear => fitsLinear;

    public bool GrowsTrees => wantsTrees && plan.FindTreeObstacle(_size.Features) is null;

    /// <summary>The trees that a candidate usually grows before its validation loss stops falling.</summary>
    public int Iterations => GrowsTrees ? (int)(20 + (8 * Math.Log2(1 + _size.Rows))) : 0;

    /// <summary>The time of an iteration of the trees, over that of a query of the linear fits.</summary>
    public double IterationPace
    {
        get
        {
            double cells = FitsLinear ? (double)_size.Rows * _size.Features / _size.Sites : 0;
            return (CellsPerQuery + (TreePassShare * cells)) / (CellsPerQuery + cells);
        }
    }

    /// <summary>What each site sends for an iteration of the trees.</summary>
    public double TreeBytes => sizeof(long) * CountTreeValues();

    private int Folds
    {
        get
        {
            double wanted = Math.Ceiling(plan.CountValidationRows(forecasts) * TrainingRows.TrialFolds / (1.0 + _size.Rows));
            return (int)Math.Min(wanted, Math.Min(TrainingRows.TrialFolds, plan.LimitFolds(_size.PlainTerms, forecasts)));
        }
    }

    private long Terms => _size.PlainTerms + ((long)_size.Texts * Math.Min(plan.BucketsPerText, _size.Rows))
        + (plan.IsWide ? 0 : (long)_size.Numbers * plan.LimitKnots(_size.Numbers));

    private bool[] TreeKinds => (GrowsTrees, FitsLinear) switch
    {
        (false, _) => [],
        (true, true) => [false, true],
        (true, false) => [false],
    };

    /// <summary>Returns what each site sends, and the memory of a node with some rows.</summary>
    public RunCost Estimate(long rowsAtSite)
    {
        double values = CountPlanningValues() + CountLinearValues() + (Iterations * CountTreeValues());
        int queries = PlanningQueries + LinearQueries + Iterations + ClosingQueries;
        long memory = RuntimeBytes + (long)(UsualSlack * EstimateHeap(rowsAtSite, UsualCellBytes));
        return new((long)((sizeof(long) * values) + (queries * EnvelopeBytes)), memory, rowsAtSite);
    }

    /// <summary>Returns the heap that a node with some rows cannot do without.</summary>
    /// <param name="cellBytes">The mean size of a packed cell.</param>
    public long EstimateHeap(long rows, double cellBytes)
    {
        double table = RowBytes + (_size.Features * cellBytes) + (_size.Texts * TextBytes);
        double linear = FitsLinear ? (_size.Features * DesignCellBytes) + (sizeof(double) * _size.Outputs) : 0;

        // The record of rows holds the codes of the present export and of the last one.
        double recognition = 2 * sizeof(uint) * _size.Columns;
        double fit = Math.Max(linear, CountTreeBytesOfRow());
        double answers = 4 * sizeof(long) * Math.Max(CountTreeValues(), CountLinearValues() / LinearQueries);
        double ofRows = rows * (table + Math.Max(fit, recognition));
        return IdleHeapBytes + ((long)_size.Columns * ColumnBytes) + (long)(NeededSlack * (answers + ofRows));
    }

    private double CountPlanningValues()
    {
        int counts = EdgeCounts * plan.EdgeBins / TreeOptions.BinsMax;
        double edges = plan.IsWide ? 0 : (double)_size.Numbers * CountPacking.Choose(_size.Rows).CountValues(counts);
        double words = (double)_size.Texts * HashedWords.Buckets;
        bool omitsProducts = plan is { IsWide: true, IsCheap: true } || plan.OmitsProducts(Terms);
        int dense = omitsProducts ? 0 : (int)Math.Min(AdditiveBasis.DenseMax, Terms);
        double products = FitsLinear ? SymmetricSystem.PackedLength(dense) + Terms : 0;
        return (edges * Math.Min(1, Math.Sqrt(_size.Rows / 2000.0))) + words + products;
    }

    /// <summary>The forms with and without splines end at different times.</summary>
    private double CountLinearValues()
    {
        double forms = plan.IsWide ? 1 : 1.5;
        return FitsLinear ? forms * LinearQueries * Folds * Terms * _size.Outputs : 0;
    }

    /// <summary>Counts one iteration of the folds and the final model. A sibling follows by subtraction.</summary>
    private double CountTreeValues()
    {
        double sampled = plan.ChooseColumnShare(_size.Features) * HistogramLayout.StaggeredShare;
        double CountBins(int level)
        {
            int ofNumber = Math.Max(plan.DeepBins, plan.RootBins >> (plan.IsCheap ? level : 0));
            return sampled * ((BinShare * _size.Numbers * ofNumber) + _size.Levels);
        }

        double CountPairs(int level) =>
            Math.Min(NodeShare * (1 << (level - 1)), plan.PairsMax > 0 ? plan.PairsMax : int.MaxValue);

        double CountTree(int depth)
        {
            double bins = CountBins(0) + Enumerable.Range(1, depth - 1).Sum(level => CountPairs(level) * CountBins(level));
            double leaves = 2 + (2 * NodeShare * Enumerable.Range(1, depth - 1).Sum(CountPairs));
            int width = BinPacking.Holds(_size.Rows) ? 1 : GradientSum.Length;
            return (plan.Gradients * bins * width) + (leaves * GradientSum.Length * _size.Outputs);
        }

        return (Folds + 1) * TreeKinds.Sum(isStacked => CountTree(plan.ChooseDepth(isStacked)));
    }

    /// <summary>Each model has a row's label, weight and margins, and its place and gradients in each growing tree.</summary>
    private double CountTreeBytesOfRow()
    {
        double CountModel(bool isStacked)
        {
            int lanes = 1 + BoostSetup.ChooseLead(Math.Max(1, _size.Rows), plan.Gradients, plan.ChooseDepth(isStacked));
            int newest = plan.Gradients < _size.Outputs ? sizeof(ulong) * _size.Outputs : 0;
            int ofLane = sizeof(int) + (sizeof(ulong) * plan.Gradients);
            return (sizeof(float) * (3 + _size.Outputs)) + newest + (lanes * ofLane);
        }

        return GrowsTrees ? (Folds + 1) * (_size.Features + TreeKinds.Sum(CountModel)) : 0;
    }
}
