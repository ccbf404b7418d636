namespace FedActors.Analyses.Catalogue;

/// <summary>The methods that a process has installed.</summary>
internal sealed class MethodCatalogue(IReadOnlyList<IAnalysisMethod> methods)
{
    /// <summary>A new method is a folder of this project and a line here.</summary>
    public static MethodCatalogue BuiltIn { get; } = new(
    [
        new Glm.GlmMethod(),
        new Cox.CoxMethod(),
        new KaplanMeier.KaplanMeierMethod(),
        new Describe.DescribeMethod(),
        new Trees.TreesMethod(),
    ]);

    public IReadOnlyList<IAnalysisMethod> Methods => methods;

    public IAnalysisMethod? Find(string kind) => methods.FirstOrDefault(method => method.Kind == kind);

    /// <summary>The catalogue with a program's own method.</summary>
    public MethodCatalogue With(IAnalysisMethod method) => Find(method.Kind) is null ? new([.. methods, method])
        : throw new ArgumentException($"A method of the kind \"{method.Kind}\" is installed already.", nameof(method));
}
