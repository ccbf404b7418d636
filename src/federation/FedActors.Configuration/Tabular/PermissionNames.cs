namespace FedActors.Configuration.Tabular;

/// <summary>The values of <c>node.policy.permissions</c>.</summary>
internal static class PermissionNames
{
    private static readonly (SitePermissions Permission, string Meaning)[] Known =
    [
        (SitePermissions.Expressions,
            "a run's own conditions, arithmetic and splines, which the site checks for singling out rows"),
        (SitePermissions.NewCategories,
            "adding the site's classes and categories to a begun run with stated masks, whose new weights reveal its part"),
        (SitePermissions.FreeText, "columns of free text as features of model.kind = auto, whose sums can reveal the words"),
        (SitePermissions.EventTimes, "sums for each event time, which often differ by a single person"),
        (SitePermissions.LeaveOneSiteOut, "sums over all sites but one, which reveal that site's contribution despite secure "
            + "aggregation"),
        (SitePermissions.ChangedSites,
            "repeating a run that uses secure aggregation with one or two sites added or removed, which reveals their "
            + "contribution"),
        (SitePermissions.OwnSums,
            "a masked model's run may continue without this site, give it less work or admit it late, which shows the seed "
            + "node this site's own sums as if they were unmasked, including those of single rows"),
        (SitePermissions.UnmaskedHistograms, "histograms of boosted trees without secure aggregation, whose bins often hold a "
            + "single row"),
        (SitePermissions.UnmaskedUpdates, "training whose settings exclude masks, in which the seed node sees this site's updates"),
    ];

    /// <summary>Every permission name with its meaning.</summary>
    public static string Explained => Explain(Known.Aggregate(SitePermissions.None, (all, each) => all | each.Permission));

    public static IReadOnlyList<string> All => [.. Known.Select(each => SettingType.Kebab(each.Permission))];

    /// <summary>Returns the names of the given permissions, omitting any that a site need not grant explicitly.</summary>
    public static IReadOnlyList<string> Of(SitePermissions permissions) =>
        [.. Among(permissions).Select(each => SettingType.Kebab(each.Permission))];

    public static string Explain(SitePermissions permissions) =>
        string.Join(", ", Among(permissions).Select(each => $"{SettingType.Kebab(each.Permission)} ({each.Meaning})"));

    public static SitePermissions Parse(IReadOnlyList<string> names) => Known.Select(each => each.Permission)
        .Where(each => names.Contains(SettingType.Kebab(each))).Aggregate(SitePermissions.None, (all, each) => all | each);

    private static IEnumerable<(SitePermissions Permission, string Meaning)> Among(SitePermissions permissions) =>
        Known.Where(each => permissions.HasFlag(each.Permission));
}
