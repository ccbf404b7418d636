using System.Collections.Immutable;

namespace FedActors;

/// <summary>A named site of a local or simulated federation, with its data and what happens to it. It is immutable.</summary>
/// <example>
/// <code>
/// Site north = Site.From("north", patients).SlowerBy(10).DropsOut(round: 3).Returns(round: 6);
/// </code>
/// </example>
public sealed record Site
{
    internal Site(string name, SiteContent content)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        (Name, Content) = (name, content);
    }

    /// <summary>The site's name in rounds, findings and results.</summary>
    public string Name { get; }

    internal SiteContent Content { get; init; }

    /// <summary>The settings of the site's node, as <c>path=value</c>.</summary>
    internal ImmutableList<string> Settings { get; private init; } = [];

    internal ImmutableList<Cue> Cues { get; private init; } = [];

    /// <inheritdoc cref="RehearsedSite.Noise"/>
    internal ISecretRandomness? Noise { get; init; }

    /// <summary>Creates a site whose rows are objects, as in <see cref="Rows.From{TRow}"/>.</summary>
    /// <exception cref="InvalidJobException">The type has members that cannot be columns.</exception>
    public static Site From<TRow>(string name, IEnumerable<TRow> rows) => From(name, Rows.From(rows));

    /// <summary>Creates a site with a table of any origin.</summary>
    public static Site From(string name, Rows rows) => new(name, new SiteContent.Table(rows.Source));

    /// <summary>Creates a site that reads a table's file, or a folder of images with one subfolder for each class.</summary>
    public static Site FromFile(string name, string path) => new(name, new SiteContent.Files(Path.GetFullPath(path)));

    /// <summary>Creates a site whose examples your network's <c>LoadData</c> returns, as on a cluster.</summary>
    /// <example><c>Site.FromLoadData("north").With("trainer.settings.folder", "scans/north")</c></example>
    public static Site FromLoadData(string name) => new(name, new SiteContent.Loaded());

    /// <summary>
    /// Returns the site with a setting of its node's data or policy, such as <c>data.csv.group</c>. In simulation,
    /// <c>node.emulate</c> describes its device, as in <c>With("node.emulate.memory", "200MB")</c>.
    /// </summary>
    /// <inheritdoc cref="Job.With"/>
    public Site With(string name, object? value) => this with { Settings = Settings.Add(SettingText.Format(name, value)) };

    /// <summary>In simulation, the site's tasks take this many times as long, from the given round on.</summary>
    public Site SlowerBy(double factor, int round = 1) => Add(Slowdown(factor).InRound(round));

    /// <summary>In simulation, the site's tasks take this many times as long, from the given virtual time on.</summary>
    public Site SlowerBy(double factor, TimeSpan at) => Add(Slowdown(factor).AtTime(at));

    /// <summary>In simulation, the site's node crashes during this round, and stays away unless it returns.</summary>
    public Site DropsOut(int round) => Add(new Cue(CueKind.DropOut).InRound(round));

    /// <summary>In simulation, the site's node crashes at this virtual time, and stays away unless it returns.</summary>
    public Site DropsOut(TimeSpan at) => Add(new Cue(CueKind.DropOut).AtTime(at));

    /// <summary>In simulation, the site is back for this round, after it has dropped out.</summary>
    public Site Returns(int round) => Add(new Cue(CueKind.Return).InRound(round));

    /// <summary>In simulation, the site's node restarts at this virtual time, after it has dropped out.</summary>
    public Site Returns(TimeSpan at) => Add(new Cue(CueKind.Return).AtTime(at));

    /// <summary>In simulation, the run begins without the site, and this is the first round that can ask it.</summary>
    public Site Joins(int round) => Add(new Cue(CueKind.Join).InRound(round));

    /// <summary>In simulation, the run begins without the site, whose node starts at this virtual time.</summary>
    public Site Joins(TimeSpan at) => Add(new Cue(CueKind.Join).AtTime(at));

    private static Cue Slowdown(double factor) => factor is > 0 and <= 1e6
        ? new Cue(CueKind.SlowDown) { Factor = factor }
        : throw new ArgumentOutOfRangeException(nameof(factor), factor, "Expected a factor above 0, and at most 1,000,000.");

    private Site Add(Cue cue) => this with { Cues = Cues.Add(cue) };
}
