using Microsoft.Win32.SafeHandles;

namespace FedActors.Export.TensorBoard;

/// <summary>
/// A folder that TensorBoard shows as one series in each chart. This process writes a new event file in the folder and leaves
/// the files of earlier processes unchanged.
/// </summary>
internal sealed class EventFolder
{
    private readonly string _path;
    private readonly LastRounds _known = new();
    private string? _file;
    private long _length;

    /// <summary>Reads the run's existing event files.</summary>
    /// <param name="run">The suffix of the run's file names.</param>
    public EventFolder(string path, string run)
    {
        (_path, Run) = (path, run);
        foreach (string file in FilesIn(path).Where(file => file.EndsWith(run, StringComparison.Ordinal)))
        {
            foreach ((int round, string name) in EventRecord.Read(File.ReadAllBytes(file)))
            {
                _known.Note(name, round);
            }
        }
    }

    /// <inheritdoc cref="LastRounds.Whole"/>
    public int LastRound => _known.Whole;

    private string Run { get; }

    /// <summary>Returns the event files of a folder, oldest first.</summary>
    public static IEnumerable<string> FilesIn(string path) =>
        Directory.Exists(path) ? Directory.EnumerateFiles(path, "*tfevents*").Order(StringComparer.Ordinal) : [];

    /// <summary>
    /// Appends the metrics that are not yet in the folder. If the disk is full, none of the metrics is marked as written.
    /// </summary>
    public void Write(IEnumerable<News.Measured> news)
    {
        (int Round, DateTimeOffset At, Figure Figure)[] missing =
            [.. news.SelectMany(each => each.Figures.Where(figure => each.Replaces || _known.IsNews(figure.Name, each.Round - figure.RoundsBack)),
                (each, figure) => (each.Round - figure.RoundsBack, each.At, figure))];
        if (missing.Length == 0)
        {
            return;
        }

        Directory.CreateDirectory(_path);
        _file ??= Path.Combine(_path, NameOfNext());
        using (SafeFileHandle file = File.OpenHandle(_file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
        {
            long found = RandomAccess.GetLength(file);
            if (found > _length)
            {
                // Truncate a partial record, which would hide everything after it.
                RandomAccess.SetLength(file, _length);
            }

            _length = Math.Min(_length, found);
            using var records = new MemoryStream();
            if (_length == 0)
            {
                records.Write(EventRecord.Version(SecondsOf(missing[0].At)));
            }

            foreach ((int round, DateTimeOffset at, Figure figure) in missing)
            {
                records.Write(EventRecord.Scalar(SecondsOf(at), round, figure.Name, (float)figure.Value));
            }

            RandomAccess.Write(file, records.GetBuffer().AsSpan(0, (int)records.Length), _length);
            _length += records.Length;
        }

        foreach ((int round, _, Figure figure) in missing)
        {
            _known.Note(figure.Name, round);
        }
    }

    /// <summary>
    /// Returns the name of a new file. TensorBoard orders files by the timestamp in their names, so the new timestamp must be
    /// later than all existing ones, even after a restart within the same second.
    /// </summary>
    private string NameOfNext()
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        long last = FilesIn(_path).Select(file => long.TryParse(Path.GetFileName(file).Split('.').ElementAtOrDefault(3),
            CultureInfo.InvariantCulture, out long begun) ? begun : 0).DefaultIfEmpty().Max();
        return $"events.out.tfevents.{Math.Max(now, last + 1)}.{Environment.MachineName}.{Environment.ProcessId}.0{Run}";
    }

    private static double SecondsOf(DateTimeOffset moment) => moment.ToUnixTimeMilliseconds() / 1000.0;
}
