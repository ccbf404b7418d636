namespace FedActors.Cli.Cluster;

/// <summary>
/// Builds the metadata of settings and JSON on a second thread, while the command opens its kit. Loading that code takes longer
/// than a small analysis.
/// </summary>
internal static class Preload
{
    public static void ForStart() => Task.Run(() =>
    {
        TabularSettings.Reader.ReadText(EffectiveConfiguration.Json(FederationSettings.Defaults), "the defaults");
        _ = (AdminJson.Default.SeedStatus, AdminJson.Default.RunOrder, AdminJson.Default.RunRow);
        _ = (ResultJson.Default.StudyResult, StoredStudyJson.Default.StudyFacts);
    });
}
