using Sdcb.SimdCodecs.Png;

namespace FedActors.Cli.Demo;

/// <summary>The demo's output directory, with its images, logs, model and report. One demo at a time can use it.</summary>
internal sealed class DemoFolder : IDisposable
{
    /// <summary>The folder of the images that no site has.</summary>
    public const string Test = "test";

    private const int SiteImagesPerDigit = 200, TestImagesPerDigit = 100;
    private const string ImagePrefix = "drawn-";

    // The demo of earlier releases left no lock file. It is recognised by the logs of these processes.
    private static readonly string[] EarlierProcesses = [DemoCluster.Seed, "node-a", "node-b", "node-c", "node-d", "node-e"];

    private readonly FileStream _held;

    /// <summary>Deletes the logs, the model and the report of an earlier demo.</summary>
    /// <exception cref="UsageException">The directory contains anything else, or another demo is using it.</exception>
    public DemoFolder(string root)
    {
        OutputPlace.RequireDirectory("--out", Root = root);
        Directory.CreateDirectory(root);
        string[] entries = [.. Directory.GetFileSystemEntries(root).Except([LockFile]).Order(StringComparer.Ordinal)];
        if (entries.FirstOrDefault(entry => !IsOwn(entry)) is { } foreign)
        {
            throw new UsageException($"--out is {root}, which contains {Path.GetFileName(foreign)}, but the demo replaces "
                + "only its own files. Specify a new or empty directory.");
        }

        _held = Lock();
        Array.ForEach(Array.FindAll(entries, File.Exists), File.Delete);
        if (Directory.Exists(Report))
        {
            Directory.Delete(Report, recursive: true);
        }
    }

    public static IReadOnlyList<string> Classes { get; } = [.. Enumerable.Range(0, 10).Select(digit => $"{digit}")];

    public string Root { get; }

    public string Model => Path.Combine(Root, "model.safetensors");

    public string Report => Path.Combine(Root, "report");

    public string ReportFile => Path.Combine(Report, ReportWriter.PageName);

    private string Images => Path.Combine(Root, "images");

    private string LockFile => Path.Combine(Root, ".demo");

    /// <param name="owner">A site's name, or <see cref="Test"/>.</param>
    public string ImagesOf(string owner) => Path.Combine(Images, owner);

    public string ImageOf(string owner, int digit, int number) =>
        Path.Combine(ImagesOf(owner), Classes[digit], $"{ImagePrefix}{number}.png");

    /// <summary>Draws the images of all sites and the test images. They are the same in every demo.</summary>
    public void DrawImages(CancellationToken stop)
    {
        // Equal files of an earlier demo stay, because some disks need seconds to delete thousands of files.
        Directory.CreateDirectory(Images);
        HashSet<string> earlier = [.. ImageFiles()];
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        IEnumerable<(string Owner, int Digit, int Count)> folders =
        [
            .. Enumerable.Range(0, Classes.Count).Select(digit => (Test, digit, TestImagesPerDigit)),
            .. DemoSite.All.SelectMany(site => site.Digits.Select(digit => (site.Name, digit, SiteImagesPerDigit))),
        ];
        foreach ((string owner, int digit, int count) in folders)
        {
            Directory.CreateDirectory(Path.Combine(ImagesOf(owner), Classes[digit]));
            for (int number = 1; number <= count; number++)
            {
                stop.ThrowIfCancellationRequested();
                byte[] image = PngWriter.EncodeGray8(
                    DrawnDigits.Draw(digit, random), DrawnDigits.Side, DrawnDigits.Side, new PngWriteOptions());
                string file = ImageOf(owner, digit, number);
                if (!earlier.Remove(file) || !File.ReadAllBytes(file).SequenceEqual(image))
                {
                    File.WriteAllBytes(file, image);
                }
            }
        }

        earlier.ToList().ForEach(File.Delete);
    }

    public ExampleSet Read(string owner) =>
        LabelledImages.Read(ImagesOf(owner), new ImageOptions { Grey = true, Classes = Classes }, threadsMax: 1).Train;

    public void Dispose() => _held.Dispose();

    private string LogOf(string process) => Path.Combine(Root, $"{process}.log");

    private bool IsOwn(string entry)
    {
        if (Directory.Exists(entry))
        {
            return File.Exists(LockFile) && (entry == Report ? ReportWriter.ObstacleAt(entry) is null : entry == Images
                && ImageFiles().All(file => Path.GetFileName(file).StartsWith(ImagePrefix, StringComparison.Ordinal)));
        }

        string[] earlier = [.. EarlierProcesses.Select(LogOf)];
        if (!File.Exists(LockFile))
        {
            return entry == Model ? earlier.All(File.Exists) : earlier.Contains(entry) && earlier[..2].All(File.Exists);
        }

        // An interrupted download leaves a file whose name begins with the model's.
        return entry == Model || earlier.Contains(entry) || DemoSite.All.Any(site => entry == LogOf(site.Name))
            || (entry.StartsWith(Model, StringComparison.Ordinal) && Path.GetExtension(entry) is ".part" or ".tmp");
    }

    private string[] ImageFiles() => Directory.GetFiles(Images, "*", new EnumerationOptions { RecurseSubdirectories = true });

    private FileStream Lock()
    {
        try
        {
            return new FileStream(LockFile, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException error) when (!DiskRoom.IsUsedUp(error) && !DiskRoom.IsReadOnly(error))
        {
            throw new UsageException($"another demo is using {Root}. Wait until it has ended, or specify another --out.");
        }
    }
}
