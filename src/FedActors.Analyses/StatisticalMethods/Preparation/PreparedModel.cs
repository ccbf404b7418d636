using System.Text.Json.Nodes;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

/// <summary>
/// Runs the rounds that a formula with expressions needs before its fit: it finds the pooled constants, and then checks that
/// the expressions single out nobody.
/// </summary>
internal sealed class PreparedModel(Study study, Func<Study, ModelFrame> frameOf, Func<ModelFrame, Computation> fitOf)
    : IComputation<PreparedState, PreparedState>
{
    private const string ConstantsKey = "constants";

    private readonly PooledConstants _pooled = new(frameOf(study));

    public static Computation Of(Study study, Func<Study, ModelFrame> frameOf, Func<ModelFrame, Computation> fitOf) =>
        frameOf(study) is { Formula.Computed: [] } plain ? fitOf(plain)
        : Computation.Of(new PreparedModel(study, frameOf, fitOf), PreparedJson.Default);

    /// <summary>Returns the study with the constants that a fitted model has recorded.</summary>
    public static Study StudyOf(JsonElement model, Study study) =>
        !model.TryGetProperty(ConstantsKey, out JsonElement constants) ? study
        : study with { Constants = constants.Deserialize(PreparedJson.Default.DictionaryStringDoubleArray) };

    public PreparedState Start() => _pooled.Terms.Count == 0 ? Check(new(PreparedStage.Conditions))
        : new(PreparedStage.Constants) { Search = new(0, null, null, [], []) };

    public PreparedState? Ask(PreparedState state) => state.Stage != PreparedStage.Fit ? state
        : FitOf(state).Ask(state.Fit!.Value) is { } query ? state with { Search = null, Fit = query } : null;

    public SumLayout Layout(PreparedState query) => query.Stage switch
    {
        PreparedStage.Constants => _pooled.Layout(query.Search!),
        PreparedStage.Conditions => new SumLayout()
            .Fixed(SumTopic.Expressions, "conditions", ConditionCounts.Length(GuardOf(query).Conditions.Count)),
        PreparedStage.Products => new SumLayout().Exact(SumTopic.Expressions, "products", GuardOf(query).ProductCount),
        PreparedStage.Leverage => new SumLayout().Fixed(SumTopic.Expressions, "singled out"),
        _ => FitOf(query).Layout(query.Fit!.Value),
    };

    public void Answer(PreparedState query, ISiteData data, SumWriter sum)
    {
        if (query.Stage == PreparedStage.Constants)
        {
            _pooled.Answer(query.Search!, data, sum);
            return;
        }

        ExpressionGuard guard = data.Cached((this, ConstantsOf(query)?.ToJsonString()), () =>
        {
            GuardOf(query).RequireAtSite(data);
            return GuardOf(query);
        });
        switch (query.Stage)
        {
            case PreparedStage.Fit:
                FitOf(query).Answer(query.Fit!.Value, data, sum);
                break;
            case var _ when !data.IsMasked:
                throw new DisclosureException("the checks of totals need secure aggregation");
            case PreparedStage.Conditions:
                guard.Counts(data).CopyTo(sum.Integers("conditions"));
                break;
            case PreparedStage.Products:
                guard.LeverageOf(data).Products().CopyTo(sum.Values("products"));
                break;
            default:
                sum.Integers("singled out")[0] =
                    guard.LeverageOf(data).SinglesOut(query.Products!, study.CellMin, data.People) ? 1 : 0;
                break;
        }
    }

    public PreparedState Update(PreparedState state, SumReader total) => state.Stage switch
    {
        PreparedStage.Constants =>
            _pooled.Update(state.Search!, total) is var search && search.IsOpen ? state with { Search = search }
            : Check(state with { Search = search with { Searches = [] }, Constants = _pooled.Read(search) }),
        PreparedStage.Conditions =>
            ConditionCounts.Rare(GuardOf(state).Conditions, total.Integers("conditions"), study.CellMin) is { } rare
            ? throw SinglesOut(rare) : state with { Stage = PreparedStage.Products },
        PreparedStage.Products => state with { Stage = PreparedStage.Leverage, Products = total.Values("products") },
        PreparedStage.Leverage =>
            total.Integers("singled out")[0] > 0 ? throw SinglesOut(ExpressionGuard.Combination) : Begin(state),
        _ => state with { Fit = FitOf(state).Update(state.Fit!.Value, total) },
    };

    public AnalysisResult Finish(PreparedState state)
    {
        AnalysisResult result = FitOf(state).Finish(state.Fit!.Value);
        if (state.Constants is null)
        {
            return result;
        }

        string[] calls =
            [.. _pooled.Terms.Select(term => $"{term.Name} is {term.Pooled!.CallWith(state.Constants[term.Name])}.")];
        string[] warnings = [.. result.Warnings ?? [], .. state.Search!.Moved.Select(term => $"The disclosure threshold of "
            + $"{study.CellMin} has moved a knot inwards, so the fit differs from R's default: {calls[term]}")];
        JsonObject model = JsonObject.Create(result.Model!.Value)!;
        model[ConstantsKey] = ConstantsOf(state);
        return result with
        {
            Method = string.Join(' ', [result.Method, .. calls]),
            Warnings = warnings.Length == 0 ? null : warnings,
            Model = JsonElement.Parse(model.ToJsonString()),
        };
    }

    private static JsonNode? ConstantsOf(PreparedState state) =>
        JsonSerializer.SerializeToNode(state.Constants!, PreparedJson.Default.DictionaryStringDoubleArray);

    private PreparedState Check(PreparedState state) =>
        study is { IsMasked: true, CellMin: > 1 } ? state with { Stage = PreparedStage.Conditions } : Begin(state);

    private PreparedState Begin(PreparedState state) =>
        state with { Stage = PreparedStage.Fit, Products = null, Fit = FitOf(state).Start() };

    private Computation FitOf(PreparedState state) => fitOf(frameOf(study with { Constants = state.Constants }));

    private ExpressionGuard GuardOf(PreparedState state) => new(frameOf(study with { Constants = state.Constants }));

    private AnalysisException SinglesOut(string what) => new(
        $"across all sites, {what} singles out fewer {study.Unit} than the sites' "
        + $"disclosure threshold of {study.CellMin} (node.policy.cell-min). Move the limit, simplify the formula, or correct outliers.")
    {
        Setting = "formula",
    };
}

internal enum PreparedStage { Constants, Conditions, Products, Leverage, Fit }

/// <summary>The seed node's state. As a query, <see cref="Fit"/> holds the fit's query instead of its state.</summary>
internal sealed record PreparedState(PreparedStage Stage)
{
    public ConstantSearch? Search { get; init; }

    public Dictionary<string, double[]>? Constants { get; init; }

    public double[]? Products { get; init; }

    public JsonElement? Fit { get; init; }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PreparedState))]
internal sealed partial class PreparedJson : JsonSerializerContext;
