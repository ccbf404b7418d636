using FedActors.Analyses.Additive;

namespace FedActors.Analyses.Contests;

/// <summary>Sums the <see cref="CrossProducts"/> that all linear candidates share.</summary>
internal sealed class ProductStage(ContestProblem problem) : IContestStage
{
    private const string Sums = "cross products";

    public ContestState Begin(ContestState state) =>
        problem.Options.Candidates.Contains(AutoOptions.Linear) ? state : state.EndStage();

    public string Describe(ContestState state) => "fitting the linear models";

    public ContestQuery Ask(ContestState state) => problem.AskWithPlan(state) with { Dense = CountDense(state) };

    public SumLayout Layout(ContestQuery query) =>
        new SumLayout().Fixed(Sums, CrossProducts.LengthOf(query.Dense, problem.BasisOf(query).Width));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        // The product of two flags is a cell of a table, which can count a single row.
        if (query.Dense > 0 && ContestProblem.HidesSmallCells(data))
        {
            throw new DisclosureException("the site's policy does not allow cross products without secure aggregation");
        }

        ContestRows rows = problem.RowsOf(query, data);
        CrossProducts.Add(rows.Design, rows.Training, query.Dense, sum.Integers(Sums));
    }

    public ContestState Update(ContestState state, SumReader total)
    {
        var products = new CrossProducts(CountDense(state), CrossProducts.Read(total.Integers(Sums)));
        return state.EndStage() with { Products = problem.Store(products, ContestJson.Default.CrossProducts) };
    }

    private int CountDense(ContestState state) => state.Survey!.HidingSites > 0 ? 0 : problem.BasisOf(state).DenseWidth;
}
