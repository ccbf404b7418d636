using System.IO.Enumeration;

namespace FedActors.Data.Images;

/// <summary>Lists a site's image files and their classes without decoding the images.</summary>
internal sealed class ImageFolder
{
    private const int NamesMax = 5;

    // The folder names that are commonly used for training and test images.
    private static readonly string[] TrainNames = ["train", "training"], TestNames = ["test", "testing", "val", "valid", "validation"];

    private readonly List<string> _notes = [];
    private readonly ImageOptions _options;
    private readonly string _trainFolder, _testFolder;

    private ImageFolder(string directory, ImageOptions options)
    {
        (Directory, _options) = (directory, options);
        string train = Part(directory, TrainNames) ?? directory;
        string? test = train == directory ? null : Part(directory, TestNames);
        (_trainFolder, _testFolder) = (train, test ?? train);
        (string Path, string Class)[] trained = [.. Files(train)], tested = test is null ? [] : [.. Files(test)];
        Classes = options.Classes.Count > 0 ? options.Classes : Names(trained.Concat(tested).Select(file => NameOf(file.Class, options)));
        Train = Known(trained, options);
        Test = Known(tested, options);
        if (Train.Count == 0)
        {
            throw new MalformedInputException(directory,
                "the folder contains no images. Expected one folder of PNG or JPEG files per class, such as "
                + $"{Path.Combine(directory, "cat", "1.jpg")}, optionally under train/ and test/.");
        }

        Shape = ShapeOf(options);
    }

    public string Directory { get; }

    public IReadOnlyList<string> Classes { get; }

    internal IReadOnlyList<(string Path, int Class)> Train { get; }

    /// <summary>The test files; empty if there is no test folder.</summary>
    internal IReadOnlyList<(string Path, int Class)> Test { get; }

    public PictureShape Shape { get; }

    /// <summary>Notes for the user, without final full stops.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <exception cref="MalformedInputException">The directory does not exist, or has no class folders with images.</exception>
    public static ImageFolder Open(string directory, ImageOptions options)
    {
        try
        {
            return new ImageFolder(directory, options);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(directory,
                $"{(System.IO.Directory.Exists(directory) ? error.Message.TrimEnd('.') : "the folder does not exist")}. Specify "
                + "a folder of images with data.pictures.directory or --data.");
        }
    }

    /// <summary>Opens a folder unless its owner must first say whether some of its images are masks.</summary>
    /// <exception cref="MalformedInputException">It has no images, or seems to have masks.</exception>
    public static ImageFolder OpenWithoutMasks(string directory, ImageOptions options)
    {
        // Masks can have another size than their images, and are then the better explanation.
        ImageFolder folder = Open(directory, options.Size is [] ? options with { Size = [1, 1] } : options);
        if (!options.ConfirmedExamples && folder.FindMasks() is { } masks)
        {
            throw new MalformedInputException(directory, masks.Question);
        }

        return options.Size is [] ? Open(directory, options) : folder;
    }

    /// <summary>Returns a file's path within the site's folder, as <see cref="ImageOptions.Ignored"/> sees it.</summary>
    public static string Shorten(string directory, string file) =>
        Path.GetRelativePath(directory, file).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Returns the height and width of each readable image that <see cref="Open"/> lists.</summary>
    public static IEnumerable<(int Height, int Width)> SizesIn(string directory, ImageOptions options) =>
        // Any stated size prevents the error for images of different sizes.
        Open(directory, options with { Size = [1, 1] }).Sizes().Select(image => image.Size);

    /// <summary>Whether every readable image is stored with one colour channel, and the options state no channels.</summary>
    public static bool MayStayGrey(string directory, ImageOptions options)
    {
        if (options.Grey is not null || CifarFiles.Find(directory) is not null)
        {
            return false;
        }

        ImageFolder folder = Open(directory, options with { Size = [1, 1] });
        return !folder.Train.Concat(folder.Test).Any(file => ImageFile.HasColour(file.Path));
    }

    /// <summary>Lists all images under a folder, in the same order on every machine.</summary>
    internal static IEnumerable<string> PicturesBelow(string folder) => FilesBelow(folder).Where(ImageFile.IsPicture);

    private static IEnumerable<string> FilesBelow(string folder) =>
        System.IO.Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(file => Path.GetRelativePath(folder, file).Split(Path.DirectorySeparatorChar).All(IsShown)).Order(StringComparer.Ordinal);

    private static string? Part(string directory, string[] names) =>
        names.Select(name => System.IO.Directory.EnumerateDirectories(directory).Order(StringComparer.Ordinal).FirstOrDefault(folder => string.Equals(Path.GetFileName(folder), name, StringComparison.OrdinalIgnoreCase)))
            .FirstOrDefault(found => found is not null);

    /// <summary>Lists all images in the class folders, in the same order on every machine.</summary>
    private IEnumerable<(string Path, string Class)> Files(string part)
    {
        var others = new List<string>();
        foreach (string folder in System.IO.Directory.EnumerateDirectories(part).Where(IsShown).Order(StringComparer.Ordinal))
        {
            foreach (string file in FilesBelow(folder).Where(file => !IsIgnored(file)))
            {
                if (ImageFile.IsPicture(file))
                {
                    yield return (file, Path.GetFileName(folder));
                }
                else
                {
                    others.Add(file);
                }
            }
        }

        Say(others, "not PNG or JPEG");
        Say([.. System.IO.Directory.EnumerateFiles(part).Where(file => IsShown(file) && ImageFile.IsPicture(file)).Order(StringComparer.Ordinal)],
            "not in a class folder");
    }

    private bool IsIgnored(string file) =>
        _options.Ignored.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, Shorten(Directory, file)));

    private FoundMasks? FindMasks() => new MaskSearch(
        Directory, [(_trainFolder, Train.Select(file => file.Path)), (_testFolder, Test.Select(file => file.Path))]).Find();

    private void Say(List<string> files, string why)
    {
        if (files.Count > 0)
        {
            _notes.Add(
                $"{files.Count} {(files.Count == 1 ? "file is skipped because it is" : "files are skipped because they are")} "
                + $"{why}: {Some(files.Select(file => Path.GetRelativePath(Directory, file)))}");
        }
    }

    // Whether a file or folder should be listed. Hidden files and the metadata files of macOS and Windows are excluded.
    private static bool IsShown(string path) => Path.GetFileName(path) is var name && !name.StartsWith('.') && name is not ("__MACOSX" or "Thumbs.db" or "desktop.ini");

    private static string NameOf(string folder, ImageOptions options) =>
        options.Spellings.FirstOrDefault(spelling => CategoryKey.Of(spelling.From) == CategoryKey.Of(folder))?.To ?? folder;

    /// <summary>Returns the distinct class names. Spellings such as cat and Cat are one class.</summary>
    private static string[] Names(IEnumerable<string> folders) =>
        [.. folders.GroupBy(CategoryKey.Of, StringComparer.Ordinal).Select(same => same.GroupBy(name => name, StringComparer.Ordinal).OrderByDescending(spelled => spelled.Count()).First().Key).Order(StringComparer.Ordinal)];

    private List<(string Path, int Class)> Known((string Path, string Class)[] files, ImageOptions options)
    {
        var numbers = Classes.Select((name, number) => (Key: CategoryKey.Of(name), number)).ToDictionary(known => known.Key, known => known.number, StringComparer.Ordinal);
        var known = new List<(string, int)>(files.Length);
        var others = new SortedSet<string>(StringComparer.Ordinal);
        foreach ((string path, string folder) in files)
        {
            if (numbers.TryGetValue(CategoryKey.Of(NameOf(folder, options)), out int number))
            {
                known.Add((path, number));
            }
            else
            {
                others.Add(folder);
            }
        }

        if (others.Count > 0)
        {
            _notes.Add($"folders that do not match a class of the run are skipped: {Some(others)}");
        }

        return known;
    }

    private PictureShape ShapeOf(ImageOptions options)
    {
        int channels = options.Grey == true ? 1 : 3;
        if (options.Size is [int height, int width])
        {
            return new PictureShape(channels, height, width);
        }

        (int Height, int Width)? first = null;
        foreach ((string path, (int Height, int Width) found) in Sizes())
        {
            if (found != (first ??= found))
            {
                throw new MalformedInputException(path,
                    $"the image is {found.Height} x {found.Width} pixels, but others are {first.Value.Height} x "
                    + $"{first.Value.Width}. Set a common height and width for all images, for example data.pictures.size = "
                    + "[64, 64].");
            }
        }

        return first is { } own ? new PictureShape(channels, own.Height, own.Width) : throw new MalformedInputException(Directory,
            "none of the images can be read: they are damaged, or are not PNG or JPEG files.");
    }

    private IEnumerable<(string Path, (int Height, int Width) Size)> Sizes()
    {
        foreach ((string path, _) in Train.Concat(Test))
        {
            (int, int) size;
            try
            {
                size = ImageFile.SizeOf(File.ReadAllBytes(path));
            }
            catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                // Ignore the error here; it is reported when the image is loaded.
                continue;
            }

            yield return (path, size);
        }
    }

    internal static string Some(IEnumerable<string> names) => names.ToArray() is var all && all.Length > NamesMax ? $"{string.Join(", ", all.Take(NamesMax))} and {all.Length - NamesMax} more" : string.Join(", ", all);
}
