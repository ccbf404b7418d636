using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>A data set that a node offers under a name.</summary>
internal sealed record NamedDataSet(string Name, DataOptions Data, DataSetRules Rules);

/// <summary>The rules of a node's data sets, and the section <c>node.data-sets</c>.</summary>
internal static class DataSetSettings
{
    private const string Name = "data-sets";
    private const int NameLengthMax = 64;

    // An epsilon of 0 stands for no bound.
    private static readonly SettingSection<ExampleBudget> Budget = new SettingSection<ExampleBudget>()
        .Set("epsilon-max", Number(above: 0, max: 1e6).OrNull(1), o => o.EpsilonMax == 0 ? null : o.EpsilonMax, (o, v) => o with { EpsilonMax = v ?? 0 },
            "A task that would bring epsilon above this is refused before it trains, and so is each one without example privacy. null sets no bound.")
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The delta at which epsilon is computed here, whatever a task says; below one over the examples.")
            .In(SettingScope.When("node.example-privacy.epsilon-max", use => use.Root.HasValue("node.example-privacy.epsilon-max")));

    private static readonly SettingSection<DataSetRules> ExamplePrivacy = new SettingSection<DataSetRules>()
        .With(Budget, o => o.ExampleBudget ?? new ExampleBudget(0, 1e-5), (o, v) => o with { ExampleBudget = v.EpsilonMax == 0 ? null : v })
        .Set("tell-losses", Flag, o => o.TellsLosses,
            "true: training losses and evaluations on these examples leave the node even then, and nothing protects them.");

    private static readonly SettingType<IReadOnlyList<string>> PermissionList = Texts.Unless(names =>
        names.Except(PermissionNames.All).FirstOrDefault() is not { } wrong ? null
        : $"found \"{wrong}\"; wanted is a list of any of {string.Join(", ", PermissionNames.All)}, "
            + "for example permissions = [event-times].");

    private static readonly SettingSection<DataSetRules> Policy = new SettingSection<DataSetRules>()
        .Set("enabled", Flag, o => o.Policy is not null, (o, v) => o with { Policy = v ? o.Policy ?? new SitePolicy() : null },
            "false: no rule holds but cell-min, approval and permissions. Left out, a policy with any setting other than these "
            + "three is in force.")
        .Set("cell-min", Whole(1, 1_000_000), o => o.CellMin,
            "No category, class name, count, mean, quantile or test figure that rests on fewer rows leaves this site unmasked, and a row filter is "
            + "refused if it differs from an earlier one by fewer rows. It holds without a policy too; 1 turns it off. See docs/SITES.md.")
        .Set("approval", OneOf<ApprovalMode>(), o => o.Approval,
            "manual: each run waits until a person at this site approves it with fedactors site approve. automatic: the other rules decide alone.")
        .Set("permissions", PermissionList, o => PermissionNames.Of(o.Permissions),
            (o, v) => o with { Permissions = PermissionNames.Parse(v) },
            "What analyses may do although thresholds and masks do not protect single rows or sites there: "
            + $"{PermissionNames.Explained}. It holds without a policy too. Rule: permissions. See docs/ANALYSES.md.")
        .With(PolicySettings.Section, o => o.Policy ?? new SitePolicy(), (o, v) => o.Policy is null ? o : o with { Policy = v })
            .In(SettingScope.When("node.policy.enabled = true", use => use.Root.Bool("node.policy.enabled", true)));

    public static SettingSection<DataSetRules> Rules { get; } = new SettingSection<DataSetRules>()
        .Section("example-privacy", ExamplePrivacy, o => o, (_, v) => v,
            "The account of what this node's examples have revealed, in node.state/example-ledger.json: written before each task with training.example-privacy, "
            + "whatever run it is for. Keep the file as long as the data.")
        .Then((section, o) => HasAllowList(section) ? o with { Policy = o.Policy ?? new SitePolicy() } : o)
        .Section("policy", Policy, o => o, (_, v) => v,
            "What this node takes part in, decided before anything about its data leaves. A policy that has any setting besides "
            + "cell-min, approval and permissions allows only what it names; a run or task that breaks a rule is declined "
            + "with the rule's name and nothing else. Without one the node takes part in anything.")
        .Then((section, o) => o.Policy is null || IsBounded(o.Policy, o.ExampleBudget) ? o : throw section.Error("policy.privacy.required",
            $"found {Kebab(o.Policy.PrivacyRequired)} without a bound, which the least noise would satisfy; wanted beside it is one of epsilon-max, total-epsilon-max and noise-min, for example epsilon-max = 8."));

    public static SettingEntry Entry { get; } = new(
        Name,
        "Further data sets by name, which a run chooses with data.set. Each has the settings of the section data, and may override policy and "
        + "example-privacy, for example { cardiology { source = csv, csv { file = heart.csv }, policy.approval = manual } }. Each has its own privacy "
        + "ledgers, in node.state/data-sets/NAME.",
        "sections by name", "{}", []);

    public static string[] NamesIn(ConfigSection node) => KeysOf(node, Name);

    /// <summary>Reads <c>node.data-sets</c>; the node's own rules must have been read.</summary>
    public static NodeOptions Read(ConfigSection node, NodeOptions options)
    {
        ConfigSection all = node.Section(Name);
        var sets = new List<NamedDataSet>();
        foreach (string name in NamesIn(node))
        {
            if (name.Length is 0 or > NameLengthMax || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
                || sets.Select(set => set.Name).Append(DataSetRules.DefaultName).Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw node.Error(Name, $"found the name \"{name}\"; wanted are up to {NameLengthMax} letters, digits, hyphens and underscores, "
                    + $"different in more than case from the other names and from {DataSetRules.DefaultName}, for example cardiology.");
            }

            ConfigSection section = all.Section(name);
            section.RequiredString("source");
            DataOptions data = DataSettings.Section.Read(section, new DataOptions { Centres = 1, RunMayNameLabel = true });
            sets.Add(data is { IsOfFiles: true, Centres: 1 } ? new NamedDataSet(name, data, Rules.Read(section, options.Rules))
                : throw section.Error("source", "a named data set is this site's own, undivided data; wanted is csv, sql, pictures, text or idx, with centres = 1."));
        }

        return sets.Count == 0 ? options : options with { DataSets = sets };
    }

    /// <summary>Setting only the threshold, the approval or permissions must not turn on an allow list that is empty.</summary>
    private static bool HasAllowList(ConfigSection section) =>
        section.HasValue("policy") && KeysOf(section, "policy") is var keys
            && (keys.Length == 0 || keys.Any(key => key is not ("cell-min" or "approval" or "permissions")));

    private static string[] KeysOf(ConfigSection section, string name)
    {
        using var json = JsonDocument.Parse(section.Json(name) ?? "{}");
        return json.RootElement.ValueKind == JsonValueKind.Object ? [.. json.RootElement.EnumerateObject().Select(field => field.Name)] : [];
    }

    /// <summary>Whether a policy that wants privacy also says how much; the node's own account of its examples may say it too.</summary>
    private static bool IsBounded(SitePolicy policy, ExampleBudget? budget) =>
        policy is { PrivacyRequired: PrivacyUnit.None } or { EpsilonMax: not null } or { TotalEpsilonMax: not null } or { NoiseMin: not null }
        || (policy.PrivacyRequired == PrivacyUnit.Example && budget is not null);
}
