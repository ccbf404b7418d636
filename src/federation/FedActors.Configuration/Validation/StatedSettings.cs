namespace FedActors.Configuration.Validation;

/// <summary>What a file states, before the rules of its kind of run complete it.</summary>
/// <param name="Analyses">Null if the file has no analyses.</param>
internal sealed record StatedSettings(FederationOptions Options, StudyPlan? Analyses)
{
    /// <param name="usual">The defaults.</param>
    /// <param name="isOpen">Whether the file may name selections and rules that this process has not installed.</param>
    public static StatedSettings Read(ConfigSection root, FederationOptions usual, bool isOpen)
    {
        FederationOptions options = FederationSettings.Section.Read(root, AdaptedClients.Defaults(root, usual));
        options = ColumnRoles.FillRun(options);
        StudyPlan? analyses = StudyReader.Read(root, options);
        options = options with { Run = TimeoutSettings.Read(root, options.Run) };
        return new(OwnMethods.Resolve(root, options, isOpen), analyses);
    }
}
