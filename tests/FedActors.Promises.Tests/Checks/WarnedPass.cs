namespace FedActors.Promises.Tests.Checks;

/// <summary>A variant that gives no good model, and passes only because a warning or a refusal names the cause.</summary>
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
