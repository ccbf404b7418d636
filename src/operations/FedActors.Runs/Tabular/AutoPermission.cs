namespace FedActors.Runs.Tabular;

/// <summary>Tells whether a site's rules let <c>auto</c> be the default model.</summary>
internal static class AutoPermission
{
    public static bool IsGrantedBy(DataSetRules site) => Sites.Terms.StudyPolicy.AllowsExact(site, Jobs.JobSettings.Auto);
}
