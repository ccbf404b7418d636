using System.Numerics.Tensors;
using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Sums the <see cref="CrossProducts"/> that all linear candidates share.</summary>
internal sealed class ProductStage(ContestProblem problem) : IContestStage<SummingProducts>
{
    private const string Sums = "cross products";
    private const int WeightUnit = 64, WeightMax = 1 << 18, RowsPerThread = 1 << 13;

    /// <summary>If the sites may change, <see cref="HandoverStage"/> asks each cohort for its products.</summary>
    public static ContestState Begin(ContestProblem problem, ContestSetup setup)
    {
        if (!problem.Options.Candidates.Contains(AutoOptions.Linear))
        {
            return TreeStage.BeginRace(problem, setup, problem.PlanOf(setup).Label.Links[0], linear: null);
        }

        if (problem.HasFixedSites)
        {
            return new SummingProducts(setup);
        }

        int[] counted = CohortCount.ListClasses(setup.Labels.Classes);
        return LinearStage.Begin(problem, setup, products: "") with { Cohort = new LinearCohort([], "", 0, [], counted) };
    }

    public string Describe(SummingProducts state) => "fitting the linear models";

    public ContestQuery Ask(SummingProducts state) =>
        problem.AskWithPlan(state.Stage, state.Setup) with { Dense = CountDense(state.Setup) };

    public SumLayout Layout(ContestQuery query) =>
        new SumLayout().Fixed(SumTopic.Products, Sums, CrossProducts.LengthOf(query.Dense, problem.BasisOf(query).Width));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        // The product of two flags is a cell of a table, which can count a single row.
        if (query.Dense > 0 && PooledQuantiles.HidesSmallCells(data))
        {
            throw new DisclosureException("the site's policy does not allow cross products without secure aggregation");
        }

        ContestRows rows = problem.RowsOf(query, data);
        int length = sum.Integers(Sums).Length;
        rows.Data.Cached((rows, Sums, query.Dense), () => SumProducts(rows, query.Dense, length)).CopyTo(sum.Integers(Sums));
    }

    public ContestState Update(SummingProducts state, SumReader total) =>
        LinearStage.Begin(problem, state.Setup, problem.Store(Read(state.Setup, total)));

    public CrossProducts Read(ContestSetup setup, SumReader total) =>
        new(CountDense(setup), CrossProducts.Read(total.Integers(Sums), IsWeighted(problem.PlanOf(setup)) ? WeightUnit : 1));

    /// <summary>
    /// A wide table's products could cover only its first columns. The fit would move their weights more slowly than the others,
    /// and with fewer rows than columns it would end before they had caught up.
    /// </summary>
    public int CountDense(ContestSetup setup)
    {
        bool isUneven = setup.OmitsProducts || (problem.IsWide && problem.Study.IsCheapContest);
        return setup.Survey.HidingSites > 0 || isUneven ? 0 : problem.LoadBasis(setup.Plan).DenseWidth;
    }

    private long[] SumProducts(ContestRows rows, int dense, int length)
    {
        (SparseRows design, int[] training, double[] labels) = (rows.Design, rows.Training, rows.Labels);
        var parts = new long[Math.Clamp(training.Length / RowsPerThread, 1, rows.Data.Threads.Width)][];
        int Start(int part) => (int)((long)training.Length * part / parts.Length);
        rows.Data.Threads.Run(parts.Length, part => CrossProducts.Add(
            design, training.AsSpan(Start(part)..Start(part + 1)), row => Weigh(rows, labels[row]), dense,
            parts[part] = new long[length]));
        foreach (long[] part in parts.Skip(1))
        {
            TensorPrimitives.Add(parts[0], part, parts[0]);
        }

        return parts[0];
    }

    /// <summary>The curvature of the Poisson loss grows with the label. Fixed sites weigh all rows alike.</summary>
    private bool IsWeighted(FeaturePlan plan) => !problem.HasFixedSites && plan.Label.Kind == LabelKind.Count;

    /// <summary>The label stands for the fitted mean. A share of the overall mean gives the zeros some weight.</summary>
    private long Weigh(ContestRows rows, double label)
    {
        if (!IsWeighted(rows.Basis.Plan))
        {
            return 1;
        }

        double mean = Math.Max(rows.Basis.Plan.Label.Mean, rows.Basis.Plan.Label.Size / 100);
        return (long)Math.Clamp(WeightUnit * ((0.75 * label) + (0.25 * mean)) / mean, 1, WeightMax);
    }
}
