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

    /// <summary>While <c>up</c> checks the settings, no other process runs yet. Later, this work would delay the results.</summary>
    public static void ForUp() => Task.Run(() =>
    {
        _ = (AdminJson.Default.SeedStatus, AdminJson.Default.IReadOnlyListRunRow, AdminJson.Default.CentresSummary);
        _ = (AdminJson.Default.RunReport, AdminJson.Default.ModelPlace);
    });
}
