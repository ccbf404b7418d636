namespace FedActors.Cli.Local;

/// <summary>The names from the sites' data that a private run needs. No size, range or mean is among them.</summary>
/// <param name="Settings">The declarations, as <c>path=value</c>.</param>
/// <param name="Lines">The same for the user to confirm.</param>
internal sealed record PublicNames(IReadOnlyList<string> Settings, IReadOnlyList<string> Lines)
{
    public static PublicNames None { get; } = new([], []);

    /// <summary>By site, the settings for what a private run does not detect in a file. They stay at the site.</summary>
    public Dictionary<string, string[]> Formats { get; init; } = [];

    public static PublicNames OfColumns(IReadOnlyList<StudyColumn> columns)
    {
        static string List(IEnumerable<string> names) => $"[{string.Join(", ", names.Select(HoconText.Quoted))}]";
        List<string> settings = [], lines = [];
        foreach (StudyColumn column in columns.Where(column => column.Levels is not null))
        {
            settings.Add($"{PrivateJob.Section}.levels={{ {HoconText.Quoted(column.Name)} = {List(column.Levels!)} }}");
            lines.Add($"{column.Name}: {string.Join(", ", column.Levels!)}");
        }

        string[] numbers = [.. columns.Where(column => column.Levels is null).Select(column => column.Name)];
        if (numbers is not [])
        {
            settings.Add($"{PrivateJob.Section}.numbers={List(numbers)}");
            lines.Add($"columns of numbers: {string.Join(", ", numbers)}");
        }

        return new PublicNames(settings, lines);
    }

    public PublicNames With(PictureShape picture) => new(
        [.. Settings, $"data.declared.picture=[{picture.Channels}, {picture.Height}, {picture.Width}]"],
        [.. Lines, $"the usual size of the images: {picture.Height} x {picture.Width}"]);
}
