using System.Text.RegularExpressions;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>The settings of a device: of a site in a fleet, and of <c>node.emulate</c> in a node's file or in C#.</summary>
internal static partial class MachineSettings
{
    /// <summary>A time that needs a unit, because a bare number could mean seconds or milliseconds.</summary>
    public static SettingType<TimeSpan> Time { get; } = Duration(TimeSpan.Zero, TimeSpan.FromDays(30)) with
    {
        Read = (section, name, usual) =>
            double.TryParse(section.String(name, ""), CultureInfo.InvariantCulture, out double bare) && bare > 0
            ? throw section.Error(name, $"found {bare} without a unit; write {bare}s or {bare}ms.")
            : section.Duration(name, usual, TimeSpan.Zero, TimeSpan.FromDays(30)),
    };

    public static SettingSection<MachineProfile> Section { get; } = new SettingSection<MachineProfile>()
        .Set("speed", Number(above: 0, max: 1e15).OrNull(1000), o => o.Speed, "The training speed in examples per second.")
        .Set("upload", Size(1, 1L << 40).OrNull(1 << 20), o => o.Upload, "The bytes uploaded per second, for example 2MB.")
        .Set("download", Size(1, 1L << 40).OrNull(1 << 20), o => o.Download, "The bytes downloaded per second.")
        .Set("overhead", Time.OrNull(TimeSpan.FromSeconds(1)), o => o.Overhead,
            "The time that a task takes before its first step.")
        .Set("memory", Size(1, 1L << 50).OrNull(1 << 30), o => o.Memory,
            "The bytes for a TorchSharp network's weights, gradients, optimiser and activations, for example 200MB. If a "
            + "training step needs more, the site halves its batch.")
        .Set("slowdowns", Periods(hasFactor: true), o => o.Slowdowns,
            "Periods in which training is slower by a factor, for example [\"30s..60s x10\"]. \"0s.. x10\" never ends.")
        .Set("joins", Time, o => o.Joins, "When the site first connects.")
        .Set("outages", Periods(hasFactor: false), o => o.Outages,
            "Periods in which the site's node is down, for example [\"20s..30s\"]. \"20s..\" never ends.")
        .Then((section, o) => o.Outages is [var first, ..] && first.From < o.Joins
            ? throw section.Error("outages", $"{first} begins before the site joins; remove the outage, or change joins.")
            : o);

    private static SettingType<IReadOnlyList<Period>> Periods(bool hasFactor) => new(
        "list of periods", (section, name, _) => Read(section, name, hasFactor),
        periods => Texts.Json([.. periods.Select(period => $"{period}")]),
        periods => Texts.Text([.. periods.Select(period => $"{period}")]));

    private static Period[] Read(ConfigSection section, string name, bool hasFactor)
    {
        Period[] periods =
            [.. section.Strings(name).Select(text => Parse(text) is { } period && period.Factor.HasValue == hasFactor ? period
            : throw section.Error(name, $"found \"{text}\"; expected a start and a later end in ms, s, m or h"
                + (hasFactor ? ", and a factor above 0, as in \"20s..30s x10\"." : ", as in \"20s..30s\".")))
            .OrderBy(period => period.From)];
        return periods.Zip(periods.Skip(1))
            .FirstOrDefault(pair => pair.First.Contains(pair.Second.From)) is ({ } first, var second)
            ? throw section.Error(name, $"{first} and {second} overlap; merge them, or end the first one earlier.")
            : periods;
    }

    private static Period? Parse(string text)
    {
        Match match = PeriodPattern().Match(text.Replace(" ", "", StringComparison.Ordinal));
        double? Number(int group) =>
            match.Groups[group].Success ? double.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture) : null;
        TimeSpan? At(int group) => Number(group) * TimeSpan.FromMilliseconds(
            match.Groups[group + 1].Value switch { "ms" => 1, "s" => 1000, "h" => 3_600_000, _ => 60_000 });
        return At(1) is not { } from || At(3) <= from || Number(5) == 0 ? null : new Period(from, At(3), Number(5));
    }

    [GeneratedRegex(@"^([0-9]{1,7}(?:\.[0-9]+)?)(ms|s|m|min|h)\.\.(?:([0-9]{1,7}(?:\.[0-9]+)?)(ms|s|m|min|h))?(?:x([0-9]{1,6}(?:\.[0-9]+)?))?$")]
    private static partial Regex PeriodPattern();
}
