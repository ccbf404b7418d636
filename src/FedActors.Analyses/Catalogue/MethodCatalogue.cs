namespace FedActors.Analyses.Catalogue;

/// <summary>The analysis methods that are installed in a process.</summary>
internal sealed class MethodCatalogue(IReadOnlyList<IAnalysisMethod> methods)
{
    /// <summary>The built-in methods. To add one, create a folder in this project and list the method here.</summary>
    public static MethodCatalogue BuiltIn { get; } = new(
    [
        new Glm.GlmMethod(),
        new Cox.CoxMethod(),
        new KaplanMeier.KaplanMeierMethod(),
        new Describe.DescribeMethod(),
        new Counting.CountMethod(),
        new Trees.TreesMethod(),
        new Contests.AutoMethod(),
        new PrivateModels.PrivateModelMethod(),
        new Rescoring.ScoreMethod(new Glm.GlmMethod(), new Cox.CoxMethod(), new Trees.TreesMethod(), new Contests.AutoMethod()),
    ]);

    public IReadOnlyList<IAnalysisMethod> Methods => methods;

    /// <summary>
    /// The valid values of <c>analysis.kind</c>. Models are not included, because they are selected with
    /// <c>model.kind</c>.
    /// </summary>
    public IReadOnlyList<string> Kinds =>
        [.. methods.Select(method => method.Kind).Where(kind => !StudyPlan.IsModelKind(kind) && kind != StudyPlan.ScoreKind)];

    public IAnalysisMethod? Find(string kind) => methods.FirstOrDefault(method => method.Kind == kind);

    /// <summary>Returns a copy of the catalogue with a custom method added.</summary>
    public MethodCatalogue With(IAnalysisMethod method) => Find(method.Kind) is null ? new([.. methods, method])
        : throw new ArgumentException($"A method of kind \"{method.Kind}\" is already installed.", nameof(method));
}
