namespace FedActors.Configuration.Sections;

/// <summary>Reads the name of a user's selection or rule, and finds it among those that the process has installed.</summary>
internal static class OwnMethods
{
    /// <summary>The type of a setting that names a built-in method, or a user's.</summary>
    public static SettingType<string> NameOf<TKind>()
        where TKind : struct, Enum
    {
        string Read(ConfigSection section, string name, string usual)
        {
            if (!section.HasValue(name))
            {
                return usual;
            }

            bool isOwn = section.Json(name)!.StartsWith($"\"{OwnSelection.Prefix}", StringComparison.Ordinal);
            return isOwn ? section.RequiredString(name) : SettingType.Kebab(section.Choice(name, default(TKind)));
        }

        return SettingType.Text with { Words = $"{SettingType.OneOf<TKind>().Words}, or {OwnSelection.Prefix}NAME", Read = Read };
    }

    /// <summary>Returns the built-in method with this name, or null if the name is a user's.</summary>
    public static TKind? FindBuiltIn<TKind>(string name)
        where TKind : struct, Enum
    {
        foreach (TKind kind in typeof(TKind).GetEnumValuesAsUnderlyingType())
        {
            if (SettingType.Kebab(kind) == name)
            {
                return kind;
            }
        }

        return null;
    }

    /// <summary>
    /// Replaces the stand-ins with what is installed. An open catalogue keeps them, and adds them to the run's own catalogue so
    /// that the run can be read again.
    /// </summary>
    /// <exception cref="HoconException">The run names something that is not installed.</exception>
    public static FederationOptions Resolve(ConfigSection root, FederationOptions options, bool isOpen)
    {
        (RunOptions run, StrategyCatalogue catalogue) = (options.Run, options.Strategy.Catalogue);
        if (run.Selection.Own is { } named)
        {
            OwnSelection own = catalogue.Selections.FirstOrDefault(each => each.Name == named.Name)
                ?? (isOpen ? named : throw Refuse(root, "selection.name", named.Name, "AddSelection"));
            catalogue = catalogue with { Selections = [.. catalogue.Selections.Union([own])] };
            bool seesLosses = !run.WithholdsLosses && !options.DrawsUpdates;
            run = run with { Selection = run.Selection with { Own = own with { SeesLosses = seesLosses } } };
        }

        if (run.Rule is RemoteRule remote)
        {
            IRobustRule rule = catalogue.Rules.FirstOrDefault(each => each.Name == remote.Name)
                ?? (isOpen ? remote : throw Refuse(root, "aggregation.rule", remote.Name, "AddRule"));
            catalogue = catalogue with { Rules = [.. catalogue.Rules.Union([rule])] };
            run = run with { Rule = rule };
        }

        return options with { Run = run, Strategy = options.Strategy with { Catalogue = catalogue } };
    }

    private static HoconException Refuse(ConfigSection root, string setting, string name, string method) =>
        root.Error(setting, $"found \"{name}\", which is not installed here. Host each seed node in a .NET program, and call "
            + $"{method} there (docs/guides/dotnet.md).");
}

/// <summary>Stands in for a user's rule that this process has not installed.</summary>
internal sealed record RemoteRule(string Name) : IRobustRule
{
    public int UpdatesMin => 1;

    public string UpdatesMinReason => "";

    public void Combine(KeptUpdates updates, double[] aggregate) =>
        throw new InvalidOperationException($"{Name} is not installed in this process.");
}
