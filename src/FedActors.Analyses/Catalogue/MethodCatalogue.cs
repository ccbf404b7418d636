using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.Rescoring;
using FedActors.Analyses.StatisticalMethods.Counting;
using FedActors.Analyses.StatisticalMethods.Cox;
using FedActors.Analyses.StatisticalMethods.Describe;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Analyses.StatisticalMethods.KaplanMeier;

namespace FedActors.Analyses.Catalogue;

/// <summary>The analysis methods that are installed in a process.</summary>
internal sealed class MethodCatalogue(IReadOnlyList<IAnalysisMethod> methods)
{
    /// <summary>The built-in methods. To add one, create a folder in this project and list the method here.</summary>
    public static MethodCatalogue BuiltIn { get; } = new(
    [
        new GlmMethod(),
        new CoxMethod(),
        new KaplanMeierMethod(),
        new DescribeMethod(),
        new CountMethod(),
        new TreesMethod { CompareAlone = ContestAlone.Compare },
        new AutoMethod(),
        new PrivateModelMethod(),
        new ScoreMethod(new GlmMethod(), new CoxMethod(), new TreesMethod(), new AutoMethod(), new PrivateModelMethod()),
        new ComparisonMethod(new ScoreMethod(new TreesMethod(), new AutoMethod(), new NetworkScoring())),
    ]);

    public IReadOnlyList<IAnalysisMethod> Methods => methods;

    /// <summary>
    /// The valid values of <c>analysis.kind</c>. Models are not included, because they are selected with
    /// <c>model.kind</c>.
    /// </summary>
    public IReadOnlyList<string> Kinds =>
        [.. methods.Select(method => method.Kind).Where(kind => !StudyPlan.IsModelKind(kind) && !StudyPlan.IsScoringKind(kind))];

    public IAnalysisMethod? Find(string kind) => methods.FirstOrDefault(method => method.Kind == kind);

    /// <summary>Returns a copy of the catalogue with a custom method added.</summary>
    public MethodCatalogue With(IAnalysisMethod method) => Find(method.Kind) is null ? new([.. methods, method])
        : throw new ArgumentException($"A method of kind \"{method.Kind}\" is already installed.", nameof(method));
}
