using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>Declares the rules of a node's data sets and the <c>node.data-sets</c> section.</summary>
internal static class DataSetSettings
{
    private const string Name = "data-sets";
    private const int NameLengthMax = 64;

    // An epsilon of 0 means no limit.
    private static readonly SettingSection<ExampleBudget> Budget = new SettingSection<ExampleBudget>()
        .Set("epsilon-max", Number(above: 0, max: 1e6).OrNull(1), o => o.EpsilonMax == 0 ? null : o.EpsilonMax, (o, v) => o with { EpsilonMax = v ?? 0 },
            "The node refuses, before training, any task that would raise the total epsilon above this value, and any task "
            + "without example-level privacy. Runs with person-privacy need this budget, and share it if node.policy has "
                + "analyses or a count-offer. Training at such a site needs data.schema, discloses row counts only if "
                + "node.policy.metrics lists them, and can filter or derive only with approval = manual. null sets no limit.")
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The delta at which this node computes epsilon, regardless of the task's delta. Choose a value below 1 / (number "
            + "of examples).")
            .In(SettingScope.When("node.example-privacy.epsilon-max", use => use.Root.HasValue("node.example-privacy.epsilon-max")));

    private static readonly SettingSection<DataSetRules> ExamplePrivacy = new SettingSection<DataSetRules>()
        .With(Budget, o => o.ExampleBudget ?? new ExampleBudget(0, 1e-5), (o, v) => o with { ExampleBudget = v.EpsilonMax == 0 ? null : v })
        .Set("tell-losses", Flag, o => o.TellsLosses,
            "Whether the node reports training losses and evaluation results even for tasks that use example-level privacy. "
            + "These values are not protected by noise.");

    private static readonly SettingType<IReadOnlyList<string>> PermissionList = Texts.Unless(names =>
        names.Except(PermissionNames.All).FirstOrDefault() is not { } wrong ? null
        : $"found \"{wrong}\"; expected a list of any of {string.Join(", ", PermissionNames.All)}, for example permissions = "
            + "[event-times].");

    private static readonly SettingSection<DataSetRules> Policy = new SettingSection<DataSetRules>()
        .Set("enabled", Flag, o => o.Policy is not null, (o, v) => o with { Policy = v ? o.Policy ?? new SitePolicy() : null },
            $"Whether the policy is enforced. The settings {AlwaysApplied} apply even if this is false. By default, the policy "
            + "is enabled if it contains any other setting.")
        .Set("cell-min", Whole(1, 1_000_000), o => o.CellMin,
            "The disclosure threshold. A category level, class name, count, mean, quantile or test metric that is based on "
            + "fewer than this many rows never leaves this site unmasked. A row filter is refused if the rows it selects "
            + "differ from those of an earlier filter by fewer than this many. The threshold applies even if the policy is "
            + "disabled; set it to 1 to turn it off. With data.csv.group, it counts people. See docs/reference/site-policy.md.")
        .Set("cell-min-scope", OneOf<ThresholdScope>(), o => o.CellMinScope,
            "Where masked analyses and trees count rows for cell-min. \"site\": a subgroup or an exclusion needs enough rows at "
            + "this site. \"all-sites\": it needs enough rows over all sites, which trusts the seed node's count and "
            + "lets small test counts into an unmasked run's pooled score. See docs/reference/data-protection.md.")
        .Set("own-values", OneOf<OwnValueRule>(), o => o.OwnValues,
            "What becomes of a category's value that no other site has, such as a nurse's login. \"withhold\": it counts as "
            + "\"other\" until the column is allowed. \"disclose\": the values of short lists leave. init writes that for "
            + "the tables whose values it has compared and shown. See docs/reference/tables.md#values-of-one-site.")
        .Set("approval", OneOf<ApprovalMode>(), o => o.Approval,
            "How runs are approved. \"manual\": each run waits until someone at this site approves it with fedactors site "
            + "approve. \"automatic\": runs are accepted if they satisfy the other rules.")
        .Set("require-project", Flag, o => o.RequiresProject,
            "Whether the site declines every run not signed by a researcher of an approved project. Like approval, this setting "
            + "does not enable the policy. See docs/reference/site-policy.md#projects.")
        .Set("colluders", PersonPrivacySettings.Colluders.OrNull(1), o => o.Colluders,
            "How many other sites may collude with the seed node without weakening person-privacy. Each of k masked sites adds "
                + "1 / (k - colluders) of the noise variance. With all, or without masks, each adds all of it. "
                + "null means all for models, and 1 for analyses and counts. This setting does not enable the policy.")
        .Set("sites-per-person", Whole(1, PersonPrivacy.CountMax), o => o.SitesPerPerson,
            "At how many sites one of this site's people may have rows. The site declines a run whose "
                + "person-privacy.sites-per-person is lower, unless that covers all of run.sites. This setting does not enable "
                + "the policy.")
        .Set("count-offer", Number(PersonPrivacy.EpsilonMin, PersonPrivacy.EpsilonMax).OrNull(1), o => o.CountOffer,
            "A standing approval for noisy counts (fedactors count --epsilon) outside approved projects, up to this total "
                + "epsilon; null offers none. All researchers share it, so one can use it up; \"fedactors site budget\" "
                + "shows who did. A filter reveals for free whether a column exists, unless data.csv.ignored hides it. "
                + "Such counts pass approval, require-project, "
                + "runs and analyses, and also count towards node.example-privacy. This setting does not enable the policy.")
        .Set("other-versions", Flag, o => o.AcceptsOtherVersions,
            "Whether a run's code may use the installed versions of Python and its packages, if no environment has the versions "
                + "that it states. The run then learns those versions. This setting does not enable the policy.")
        .Set("tell-machine", Flag, o => o.TellsMachine,
            "Whether the node reports its cores, memory and device, and the speed and times of its tasks, for the operators' "
                + "view of nodes. If it is false for any data set, the report has only the release. Sessions still state "
                + "threads, memory and link speeds, so selection does not change. This setting does not enable the policy.")
        .Set("permissions", PermissionList, o => PermissionNames.Of(o.Permissions),
            (o, v) => o with { Permissions = PermissionNames.Parse(v) },
            "The higher-risk results that analyses may compute at this site. Disclosure thresholds and secure aggregation do "
            + $"not protect individual rows or sites in these results: {PermissionNames.Explained}. This setting applies even "
            + "if the policy is disabled. Violations are reported as \"permissions\". See docs/guides/analyses.md.")
        .With(PolicySettings.Section, o => o.Policy ?? new SitePolicy(), (o, v) => o.Policy is null ? o : o with { Policy = v })
            .In(SettingScope.When("node.policy.enabled = true", use => use.Root.Bool("node.policy.enabled", true)));

    public static SettingSection<DataSetRules> Rules { get; } = new SettingSection<DataSetRules>()
        .Section("example-privacy", ExamplePrivacy, o => o, (_, v) => v,
            "The privacy ledger for this node's examples, stored in node.state/example-ledger.json. It is updated before each "
            + "task that uses training.example-privacy and each run with person-privacy, whose answers are stored in "
                + "node.state/private. Keep both for as long as you keep the data. \"fedactors site budget\" shows the spending.")
        .Then((section, o) => HasAllowList(section) ? o with { Policy = o.Policy ?? new SitePolicy() } : o)
        .Section("policy", Policy, o => o, (_, v) => v,
            "The runs and tasks that this node accepts. The policy is checked before any information about the data leaves the "
            + $"site. A policy with any setting other than {AlwaysApplied} allows only what "
            + "it lists. A run or task that breaks a rule is declined, and only the rule's name is reported to the seed node. "
            + "Without a policy, the node accepts every run.")
        .Then((section, o) => o.Policy is null || IsBounded(o.Policy, o.ExampleBudget) ? o : throw section.Error("policy.privacy.required",
            $"found \"{Kebab(o.Policy.PrivacyRequired)}\" without a limit, so any amount of noise would satisfy the rule; also "
            + "set one of epsilon-max, total-epsilon-max and noise-min, for example epsilon-max = 8."));

    public static SettingEntry Entry { get; } = new(
        Name,
        "Additional named data sets, which a run selects with data.set. Each takes the settings of the data section and may "
        + "override policy and example-privacy, for example { cardiology { source = csv, csv { file = heart.csv }, "
        + "policy.approval = manual } }. Each has its own privacy ledgers in node.state/data-sets/NAME. "
        + "Charges on the same file or query count towards the limit of each.",
        "sections by name", "{}", []);

    public static string[] NamesIn(ConfigSection node) => KeysOf(node, Name);

    /// <summary>Reads <c>node.data-sets</c>. The node's default rules must have been read first.</summary>
    public static NodeOptions Read(ConfigSection node, NodeOptions options)
    {
        ConfigSection all = node.Section(Name);
        var sets = new List<NamedDataSet>();
        foreach (string name in NamesIn(node))
        {
            if (name.Length is 0 or > NameLengthMax || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
                || sets.Select(set => set.Name).Append(DataSetRules.DefaultName).Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw node.Error(Name,
                    $"found the name \"{name}\"; expected up to {NameLengthMax} letters, digits, hyphens and underscores, for "
                    + $"example cardiology. Names must differ by more than letter case; \"{DataSetRules.DefaultName}\" is "
                    + "reserved.");
            }

            ConfigSection section = all.Section(name);
            section.RequiredString("source");
            DataOptions data = DataSettings.Section.Read(section, new DataOptions { Centres = 1, RunMayNameLabel = true });
            sets.Add(data is { IsOfFiles: true, Centres: 1 } ? new NamedDataSet(name, data, Rules.Read(section, options.Rules))
                : throw section.Error("source",
                    "a named data set must be this site's own, unpartitioned data; expected csv, sql, pictures, text or idx, "
                    + "with centres = 1."));
        }

        return sets.Count == 0 ? options : options with { DataSets = sets };
    }

    /// <summary>The settings of a policy that apply even without its allow list.</summary>
    private static string[] StandingRules =>
    [
        "cell-min", "cell-min-scope", "own-values", "approval", "permissions", "require-project", "colluders", "sites-per-person",
        "count-offer", "other-versions", "tell-machine",
    ];

    private static string AlwaysApplied => $"{string.Join(", ", StandingRules[..^1])} and {StandingRules[^1]}";

    /// <summary>
    /// Whether the policy section enables the allow list. A section that sets only rules that always apply does not,
    /// because the list would be empty.
    /// </summary>
    private static bool HasAllowList(ConfigSection section) =>
        section.HasValue("policy") && KeysOf(section, "policy") is var keys
            && (keys.Length == 0 || keys.Except(StandingRules).Any());

    private static string[] KeysOf(ConfigSection section, string name)
    {
        using var json = JsonDocument.Parse(section.Json(name) ?? "{}");
        return json.RootElement.ValueKind == JsonValueKind.Object ? [.. json.RootElement.EnumerateObject().Select(field => field.Name)] : [];
    }

    /// <summary>
    /// Whether a policy that requires differential privacy also limits the privacy loss. The node's example-level budget counts
    /// as such a limit.
    /// </summary>
    private static bool IsBounded(SitePolicy policy, ExampleBudget? budget) =>
        policy is { PrivacyRequired: PrivacyUnit.None } or { EpsilonMax: not null } or { TotalEpsilonMax: not null } or { NoiseMin: not null }
        || (policy.PrivacyRequired == PrivacyUnit.Example && budget is not null);
}
