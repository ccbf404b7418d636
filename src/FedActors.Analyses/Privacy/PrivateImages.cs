using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Data.Images;

namespace FedActors.Analyses.Privacy;

/// <summary>Reads a site's image folder as the people of a private study. Each image is one person.</summary>
internal static class PrivateImages
{
    /// <summary>The folder is listed by the site's settings alone, so no run can choose classes that make it fail.</summary>
    /// <returns>People whose only row has the filters' outputs, the class and a pseudo-random number.</returns>
    /// <exception cref="MalformedInputException">The folder is missing or has no images.</exception>
    public static PrivateTable Read(string directory, ImageOptions own, PrivateStudy study)
    {
        FixedFilters filters = study.Pictures!;
        ImageFolder folder = ImageFolder.Open(directory, own with { Size = [filters.Picture.Height, filters.Picture.Width] });
        var declared = new CategoryIndex(study.Columns[0].Levels!);
        int[] classes = [.. folder.Classes.Select(name => declared.Of(name))];
        (string Path, int Class)[] all = [.. folder.Train, .. folder.Test],
        known = Array.FindAll(all, file => classes[file.Class] >= 0);
        ulong HashName(string path) => ContentHash.Hash(Path.GetRelativePath(directory, path).Replace('\\', '/'));
        double[]? ReadRow((string Path, int Class) file)
        {
            var pixels = new float[filters.Picture.Length];
            if (ImageFile.FlawOf(file.Path, filters.Picture, pixels) is not null)
            {
                return null;
            }

            double draw = SeededRandom.FirstDouble(HashName(file.Path) ^ study.Privacy.Seed, 0, 0, RandomPurpose.Partition);
            return [.. filters.Apply(pixels), classes[file.Class], draw];
        }

        double[][][] people = [.. known.AsParallel().AsOrdered().Select(ReadRow).OfType<double[]>().Select(row => new[] { row })];
        string?[] notes =
        [
            $"images selected: {people.Length}",
            known.Length < all.Length ? $"images of classes that the run does not declare: {all.Length - known.Length}" : null,
            people.Length < known.Length ? $"images that cannot be read: {known.Length - people.Length}" : null,
        ];
        return new PrivateTable(people)
        {
            Note = string.Join("; ", notes.OfType<string>()), HasDoubts = people.Length < all.Length,
            Version = PrivateTable.ComputeVersion(all.Select(file => HashName(file.Path))),
        };
    }
}
