namespace FedActors.Promises.Tests.Checks;

/// <summary>A variant that passes with a warning, because the data for a good model never reach the run.</summary>
/// <param name="Description">What happens, for the manual.</param>
internal sealed record WarnedPass(Predicate<Kind> Covers, object Variant, string Description)
{
    /// <summary>Begins a line in the output of such a draw. The test runner counts these lines.</summary>
    public const string Marker = "passes only through a warning: ";

    public static readonly WarnedPass NewClass = new(
        kind => kind.Family == Family.Trees,
        new Setup(Shape.UnlikeSites, Rounds: null, Source.File),
        "A newcomer with a class of its own is refused, and a warning asks for its permission `new-categories`, which `init` "
        + "does not write. With that permission, the model learns the class.");
}
