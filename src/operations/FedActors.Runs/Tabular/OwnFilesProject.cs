using FedActors.Core.Projects;

namespace FedActors.Runs.Tabular;

/// <summary>The project that <c>init</c> creates, as stores and kits hold it.</summary>
internal static class OwnFilesProject
{
    public const string Name = "own-files";

    // Up to release 0.9.0, init wrote this purpose together with close-questions = record, which nobody had chosen.
    private const string EarlierPurpose =
        "Any study of the files that were given to fedactors init, by the person who holds them";

    /// <summary>
    /// Returns the terms under which a new run is signed. Seed nodes and sites accept narrower terms than they have stored, so
    /// nothing is approved again, and a run that has begun keeps its own.
    /// </summary>
    public static Project Narrow(Project stored) =>
        stored is { Name: Name, Purpose: EarlierPurpose, CloseQuestions: CloseQuestionRule.Record }
            ? stored with { CloseQuestions = CloseQuestionRule.HoldBack }
            : stored;
}
