namespace FedActors.Promises.Tests.Kinds;

/// <param name="option">The value of <c>--model</c>; null for the default.</param>
internal sealed class TableKind(string name, ModelType model, string? option, Family family) : Kind(name, family)
{
    public override Job CreateJob(Problem problem) => CreateTableJob(problem, model);

    public override string[] ListOptions(Problem problem) =>
        [.. ListLabelOptions(problem), "--model", option ?? (problem.Target == Target.Class ? "softmax" : "linear")];
}

internal sealed class ForecastKind() : Kind("forecast", Family.Seasonal)
{
    public override Shape[] Shapes => [Shape.Ordinary, Shape.RandomWalk, Shape.FourYears, Shape.ClosedDays];

    /// <summary>Returns the history of the fresh series, followed by their future rows without a label.</summary>
    public static Row[] ListInput(Problem problem) =>
        [.. problem.Sites.SelectMany(site => site.History), .. problem.Fresh.Select(row => row with { Amount = null })];

    public override Problem Draw(Shape shape, int seed, SiteMix? mix = null) => new Series(shape, seed).Draw();

    public override Job CreateJob(Problem problem)
    {
        Job job = CreateTableJob(problem, ModelType.Auto).With("model.horizon", problem.Forecast!.Horizon)
            .With("data.time-column", nameof(Row.Day)).With("model.series", nameof(Row.Shop));
        return ListKnown(problem) is [_, ..] known ? job.With("model.known", known) : job;
    }

    public override string[] ListOptions(Problem problem) =>
    [
        "--label", problem.Label, "--horizon", problem.Forecast!.Horizon,
        "--set", $"data.time-column={nameof(Row.Day)}", "--set", $"model.series={nameof(Row.Shop)}",
        .. SetColumns("model.known", ListKnown(problem)), .. SetColumns("data.ignored", problem.Ignored),
    ];

    /// <summary>A day without a forecast counts as closed.</summary>
    public override double[][] Predict(FederatedModel model, Problem problem) =>
        [.. model.PredictAll(ListInput(problem)).TakeLast(problem.Fresh.Length).Select(answer => new[] { answer.Value ?? 0 })];

    /// <summary>A column can leak into a forecast only if the user declares it as known in advance.</summary>
    private static string[] ListKnown(Problem problem) =>
        [.. problem.Columns.Intersect([nameof(Row.Aftercare)]).Except(problem.Ignored)];
}

internal sealed class PrivateKind() : Kind("private", Family.Linear)
{
    private const int Epsilon = 3;

    protected override int RowsPerSite => 2000;

    public override Job CreateJob(Problem problem)
    {
        string[] columns = [.. problem.Columns.Except(problem.Ignored)];
        string[] label = problem.Target == Target.Class ? [problem.Label] : [];
        string[] amount = problem.Target == Target.Class ? [] : [problem.Label];
        IEnumerable<string> categories = columns.Where(column => !Row.IsNumber(column)).Concat(label);
        return (CreateTableJob(problem) with { Epsilon = Epsilon })
            .With("person-privacy.numbers", columns.Where(Row.IsNumber).Concat(amount))
            .With("person-privacy.levels", categories.ToDictionary(column => column, problem.ListLevels));
    }

    /// <summary>The sites' budgets leave room for a later score.</summary>
    public override string[] ListOptions(Problem problem) =>
    [
        .. ListLabelOptions(problem), "--epsilon", $"{Epsilon}", "--confirm-public",
        "--set", $"node.example-privacy.epsilon-max={2 * Epsilon}",
    ];
}

/// <summary>An analysis whose terms the user states.</summary>
internal abstract class FormulaKind(string name) : Kind(name, Family.Linear)
{
    // Nobody would write these into a formula.
    private static readonly string[] NoTerms = [nameof(Row.Pseudonym), nameof(Row.Diagnosis), nameof(Row.Remark)];

    public override Shape[] Shapes => [.. base.Shapes.Except([Shape.UnlikeSites, Shape.RareClass])];

    protected static string WriteFormula(string response, Problem problem) =>
        $"{response} ~ {string.Join(" + ", problem.Columns.Except(problem.Ignored).Except(NoTerms))}";
}

internal sealed class GlmKind() : FormulaKind("glm")
{
    public override Job CreateJob(Problem problem) => Job.Glm(WriteFormula(problem.Label, problem), ChooseFamily(problem));

    public override string[] ListOptions(Problem problem) =>
    [
        "--analysis", "glm", "--formula", WriteFormula(problem.Label, problem),
        "--family", $"{ChooseFamily(problem)}".ToLowerInvariant(),
    ];

    private static GlmFamily ChooseFamily(Problem problem) =>
        problem.Target == Target.Class ? GlmFamily.Binomial : GlmFamily.Gaussian;
}

internal sealed class CoxKind() : FormulaKind("cox")
{
    private const string Response = $"Surv({nameof(Row.Amount)}, {nameof(Row.Died)})";

    public override Shape[] Shapes => [.. base.Shapes.Except([Shape.TwoPeaks, Shape.LongTail])];

    public override Problem Draw(Shape shape, int seed, SiteMix? mix = null) =>
        Patients.Draw(shape, seed, RowsPerSite, mix, Target.Survival);

    public override Job CreateJob(Problem problem) => Job.Cox(WriteFormula(Response, problem));

    public override string[] ListOptions(Problem problem) => ["--analysis", "cox", "--formula", WriteFormula(Response, problem)];
}
