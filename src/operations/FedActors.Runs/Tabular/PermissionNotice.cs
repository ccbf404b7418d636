namespace FedActors.Runs.Tabular;

/// <summary>Tells each party in advance which permissions the sites will be asked for. Only a site can grant one.</summary>
internal static class PermissionNotice
{
    /// <summary>Returns what the sites must grant for a run, if anything.</summary>
    /// <param name="known">The number of sites, unless the run lists them.</param>
    public static IEnumerable<string> DescribeRun(FederationOptions run, int known)
    {
        if (run is not StudyOptions study)
        {
            return [];
        }

        int sites = run.Run.Sites is [] ? Math.Max(known, run.Run.FirstMembers) : run.Run.Sites.Count;
        if (run.PersonPrivacy is not null)
        {
            return PrivateJob.DescribeNeeds(study, sites);
        }

        SitePermissions needed = StudyPolicy.Required(StudyNeeds.Of(study.Plan, run.Methods), run.IsMaskedWith(sites));
        return PermissionNames.Of(needed) is [] ? [] :
        [
            $"Each site must have granted {PermissionNames.Explain(needed)}, or it will decline this run. A site "
                + $"grants that in its node.conf, or by starting its node with {FormatOption(needed)}, listing any earlier "
                + "permissions too.",
        ];
    }

    /// <summary>Returns what a site has granted, and which common runs it will decline until it grants more.</summary>
    /// <param name="sites">The number of certified and invited sites; null if unknown.</param>
    public static IEnumerable<string> DescribeSite(SitePermissions granted, int? sites)
    {
        const SitePermissions Trees = SitePermissions.UnmaskedHistograms;
        if (PermissionNames.Of(granted) is [_, ..] names)
        {
            yield return $"This site grants {string.Join(", ", names)}.";
        }

        if (!granted.HasFlag(Trees) && sites is not >= SecAggSetting.CohortMin)
        {
            yield return (sites is { } count ? $"The federation has {Figures.Count(count, "site")} so far. " : "")
                + $"With fewer than {SecAggSetting.CohortMin} sites, boosted trees need the permission "
                + $"{PermissionNames.Explain(Trees)}. To grant it, start the node with {FormatOption(granted | Trees)}.";
        }

        if (PermissionNames.Of((SitePermissions.Expressions | SitePermissions.EventTimes) & ~granted) is [_, ..] others)
        {
            yield return $"Some analyses need {string.Join(" or ", others)} in node.policy.permissions; "
                + $"`{CommandText.Of("settings", "node.policy.permissions")}` explains what each reveals.";
        }
    }

    private static string FormatOption(SitePermissions permissions) =>
        $"--set 'node.policy.permissions=[{string.Join(',', PermissionNames.Of(permissions))}]'";
}
