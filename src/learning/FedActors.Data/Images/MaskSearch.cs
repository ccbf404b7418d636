using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace FedActors.Data.Images;

/// <summary>
/// Finds segmentation masks among a folder's images. A part of their paths sets them apart, each is named like another image of
/// its class, and has that image's proportions, but only a few shades. Names alone would also match augmented copies, and
/// shades alone would match drawings.
/// </summary>
internal sealed partial class MaskSearch
{
    private const int MarkersMax = 24, SampleMax = 12, PairsMin = 3;

    // Smoothed or compressed edges give a mask some pixels of other shades.
    private const double MaskDetailMax = 0.15, ImageDetailMin = 0.1, DetailRatioMin = 3, ProportionTolerance = 0.02;

    private readonly string _directory;
    private readonly NamedImage[] _files;
    private readonly ILookup<string, NamedImage> _classes;
    private readonly Dictionary<string, ImageDetail?> _details = [];

    /// <param name="parts">The folders that hold class folders, each with its images.</param>
    public MaskSearch(string directory, IEnumerable<(string Folder, IEnumerable<string> Images)> parts)
    {
        _directory = directory;
        _files = [.. parts.SelectMany(part => part.Images.Select(image => Describe(part.Folder, image)))];
        _classes = _files.ToLookup(file => file.NameClass(without: null));
    }

    /// <summary>Returns null if the folder seems to have no masks.</summary>
    public FoundMasks? Find() => ListMarkers().Select(TryMarker).FirstOrDefault(found => found is not null);

    [GeneratedRegex(@"\p{L}+|\p{N}+")]
    private static partial Regex Token();

    private static string[] Split(string text) => [.. Token().Matches(text.ToLowerInvariant()).Select(match => match.Value)];

    private static NamedImage Describe(string part, string path)
    {
        string[] names = Path.GetRelativePath(part, path).Split(Path.DirectorySeparatorChar, count: 2);
        return new NamedImage(path, part, Split(names[0]), Split(names[1]));
    }

    /// <summary>Returns the most frequent words and numbers that some images of a class have, and others lack.</summary>
    private IEnumerable<string> ListMarkers()
    {
        IEnumerable<KeyValuePair<string, int>> CountMarkers(IGrouping<string, NamedImage> files)
        {
            (NamedImage first, int count) = (files.First(), files.Count());
            return files.SelectMany(file => file.Name.Distinct()).CountBy(token => token).Where(token => token.Value < count)
                .Concat(first.Class.Where(word => ExtendsClass(first, word)).Select(word => KeyValuePair.Create(word, count)));
        }

        return _classes.SelectMany(CountMarkers).AggregateBy(token => token.Key, 0, (sum, token) => sum + token.Value)
            .Where(token => token.Value >= PairsMin).OrderByDescending(token => token.Value)
            .ThenBy(token => token.Key, StringComparer.Ordinal).Take(MarkersMax).Select(token => token.Key);
    }

    /// <summary>Whether the file's class is another one with this word added, as in benign_masks.</summary>
    private bool ExtendsClass(NamedImage file, string word) =>
        file.Class.Contains(word) && _classes.Contains(file.NameClass(word));

    private FoundMasks? TryMarker(string marker)
    {
        ImagePair[] pairs = [.. _files.GroupBy(file => file.NameClass(without: ExtendsClass(file, marker) ? marker : null))
            .SelectMany(files => Pair(files, marker))];
        int count = Math.Min(SampleMax, pairs.Length), needed = Math.Max(PairsMin, (count / 2) + 1);
        IEnumerable<ImagePair> sample = Enumerable.Range(0, count).Select(i => pairs[(int)((long)i * pairs.Length / count)]);
        List<ImagePair> confirmed = [];
        int failuresLeft = count - needed;
        foreach (ImagePair pair in sample.TakeWhile(_ => failuresLeft >= 0 && confirmed.Count < needed))
        {
            if (IsMask(pair))
            {
                confirmed.Add(pair);
            }
            else
            {
                failuresLeft--;
            }
        }

        if (confirmed.Count < needed)
        {
            return null;
        }

        (string mask, string image) = (Shorten(confirmed[0].Mask), Shorten(confirmed[0].Image));
        return new FoundMasks(pairs.Select(pair => pair.Mask).ToHashSet(), mask, image, ChoosePattern(marker, mask, pairs));
    }

    /// <summary>Pairs the files that have the same name, apart from what is usual among the marked or the other ones.</summary>
    private IEnumerable<ImagePair> Pair(IEnumerable<NamedImage> files, string marker)
    {
        ILookup<bool, NamedImage> marked = files.ToLookup(file => file.Name.Contains(marker) || ExtendsClass(file, marker));
        if (marked.Count < 2)
        {
            return [];
        }

        HashSet<string> usual = [marker, .. marked.SelectMany(ListUsual)];
        string Identify(NamedImage file) => string.Join(' ', file.Name.Where(token => !usual.Contains(token)));
        ILookup<string, NamedImage> images = marked[false].ToLookup(Identify);
        return from mask in marked[true]
               let name = Identify(mask)
               where name.Length > 0 && images.Contains(name)
               select new ImagePair(mask.Path, images[name].First().Path);
    }

    private static IEnumerable<string> ListUsual(IEnumerable<NamedImage> files)
    {
        int rareMax = Math.Max(1, files.Count() / 3);
        return files.SelectMany(file => file.Name.Distinct()).CountBy(token => token).Where(token => token.Value > rareMax)
            .Select(token => token.Key);
    }

    private bool IsMask(ImagePair pair) =>
        Measure(pair.Mask) is { Share: <= MaskDetailMax } mask && Measure(pair.Image) is { } image
        && image.Share >= Math.Max(ImageDetailMin, DetailRatioMin * mask.Share)
        && Math.Abs((mask.Proportion / image.Proportion) - 1) <= ProportionTolerance;

    private ImageDetail? Measure(string path) =>
        _details.TryGetValue(path, out ImageDetail? known) ? known : _details[path] = ImageDetail.Measure(path);

    /// <summary>Returns the widest pattern for the marker that spares the masks' images, or null.</summary>
    private string? ChoosePattern(string marker, string mask, ImagePair[] pairs)
    {
        IEnumerable<string> patterns =
            from after in Enumerable.Range(0, 2)
            from before in Enumerable.Range(0, 2)
            from found in Token().Matches(mask).Reverse()
            where found.Value.Equals(marker, StringComparison.OrdinalIgnoreCase)
            let start = Math.Max(0, found.Index - before)
            select $"*{mask[start..Math.Min(mask.Length, found.Index + found.Length + after)]}*";
        return patterns.FirstOrDefault(
            pattern => !pairs.Any(pair => FileSystemName.MatchesSimpleExpression(pattern, Shorten(pair.Image))));
    }

    private string Shorten(string path) => ImageFolder.Shorten(_directory, path);

    /// <param name="Class">The words and numbers of the class folder.</param>
    /// <param name="Name">Those of the rest of the path, with the extension.</param>
    private sealed record NamedImage(string Path, string Part, string[] Class, string[] Name)
    {
        public string NameClass(string? without) => $"{Part}/{string.Join(' ', Class.Where(word => word != without))}";
    }

    private readonly record struct ImagePair(string Mask, string Image);
}

/// <param name="Files">The paths of all masks.</param>
/// <param name="Mask">An example, relative to the site's folder.</param>
/// <param name="Image">The example's image.</param>
/// <param name="Pattern">A value for <see cref="ImageOptions.Ignored"/>; null if none was found.</param>
internal sealed record FoundMasks(IReadOnlySet<string> Files, string Mask, string Image, string? Pattern)
{
    public string Question =>
        $"{Files.Count} images look like segmentation masks of others: {Mask} is named like {Image}, but has only a few shades. "
        + "As examples, masks can give away the class, and make the scores too good. If they are masks, "
        + (Pattern is null ? "move them out of the folder. " : $"set data.pictures.ignored = [\"{Pattern}\"]. ")
        + "If they are examples, set data.pictures.confirmed-examples = true.";
}
