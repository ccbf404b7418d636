namespace FedActors.Cli.Demo;

/// <summary>A site of the demo.</summary>
/// <param name="Digits">The digits of which the site has images.</param>
/// <param name="Speed">The images per second of its emulated machine, which keeps the rounds slow enough to watch.</param>
internal sealed record DemoSite(string Name, IReadOnlyList<int> Digits, int Speed)
{
    /// <summary>The digit that only <see cref="Dropout"/> has.</summary>
    public const int DropoutDigit = 5;

    public static DemoSite Straggler { get; } = new("east", [6, 7], Speed: 200);

    public static DemoSite Dropout { get; } = new("west", [0, DropoutDigit, 6], Speed: 900);

    public static DemoSite Newcomer { get; } = new("island", [8, 9], Speed: 750);

    public static IReadOnlyList<DemoSite> All { get; } =
        [new("north", [0, 1, 2], Speed: 750), new("south", [3, 4], Speed: 1100), Straggler, Dropout, Newcomer];

    public static string Names(IReadOnlyList<DemoSite> sites) =>
        $"{string.Join(", ", sites.SkipLast(1).Select(site => site.Name))} and {sites[^1].Name}";
}
