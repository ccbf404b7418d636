namespace FedActors.Configuration.Tabular;

/// <summary>Registers studies as a kind of run: analyses, trees, contests, private models and their scoring.</summary>
internal sealed class StudyKindSettings : IKindSettings
{
    public SettingSection<FederationOptions> Section => new SettingSection<FederationOptions>()
        .With(StudySettings.Section, o => o, (_, v) => v)
        .With(PersonPrivacySettings.Section, o => o, (_, v) => v);

    public bool IsIn(ConfigSection root) => StudyRun.IsIn(root);

    public FederationOptions Read(ConfigSection root, FederationOptions usual) => StudyRun.Read(root, usual, isLocal: false);

    public FederationOptions ReadSimulated(ConfigSection root, FederationOptions usual) =>
        root.HasValue("data.csv") ? StudyRun.ReadLocal(root) : Read(root, usual);

    public bool ImpliesData(ConfigSection root) => root.HasValue(StudySettings.One) || root.HasValue(StudySettings.Several);

    public bool CanChangeSites(ConfigSection root) => StudyRun.CanChangeSites(root);
}
