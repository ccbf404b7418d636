using System.IO.Enumeration;

namespace FedActors.Sites.Records;

/// <summary>
/// The disk space of a site's models. They share their volume with the ledgers and the log, without which the site can send
/// nothing, so they must leave a reserve. Only the steward deletes a model.
/// </summary>
/// <param name="directory">The folder that has one folder for each model.</param>
/// <param name="measureVolume">Null to ask the operating system.</param>
internal sealed class ModelSpace(string directory, Func<VolumeSpace?>? measureVolume = null)
{
    // The reserve is a tenth of the volume, up to this size.
    private const long ReserveMax = 256 << 20;

    // The warning comes while there is still room for this many models like the latest, and for a second reserve.
    private const int ModelsAhead = 3;

    // Unlike FileInfo, this enumeration tolerates a file that the node or a steward deletes meanwhile.
    private static readonly EnumerationOptions AllFiles = new() { RecurseSubdirectories = true };

    /// <summary>Says how much the models take, and what may be deleted.</summary>
    public string Describe() =>
        $"The models in {directory} take {Figures.Bytes(MeasureFolder(directory))}. You can delete the folder of any model that "
        + "you no longer use, but keep the latest for each label, with which the next one is compared. Keep all other state.";

    /// <summary>Returns a warning if the volume will soon have no room for models like this one; otherwise null.</summary>
    public string? FindShortage(ModelFolder latest) =>
        MeasureVolume() is { } volume && volume.Free < (2 * FindReserve(volume)) + (ModelsAhead * MeasureFolder(latest.Root))
            ? $"The volume of this site's state has only {Figures.Bytes(volume.Free)} free. Delete old models or enlarge it."
            : null;

    /// <exception cref="IOException">So many further bytes would take a part of the reserve.</exception>
    public void RequireRoom(long bytes)
    {
        if (MeasureVolume() is { } volume && volume.Free - bytes < FindReserve(volume))
        {
            throw new IOException(
                $"its {Figures.Bytes(bytes)} would leave less than the {Figures.Bytes(FindReserve(volume))} that stay free for "
                + $"the site's ledgers and log. Delete old models or enlarge the volume. {Describe()}");
        }
    }

    private static long FindReserve(VolumeSpace volume) => Math.Min(ReserveMax, volume.Total / 10);

    private static long MeasureFolder(string folder) => Directory.Exists(folder)
        ? new FileSystemEnumerable<long>(folder, (ref entry) => entry.Length, AllFiles)
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory,
        }.Sum()
        : 0;

    /// <summary>Returns null for a file system that does not state its size, such as a network share on Windows.</summary>
    private VolumeSpace? MeasureVolume()
    {
        if (measureVolume is not null)
        {
            return measureVolume();
        }

        try
        {
            var drive = new DriveInfo(Path.GetFullPath(directory));
            return drive.TotalSize > 0 ? new(drive.AvailableFreeSpace, drive.TotalSize) : null;
        }
        catch (Exception error) when (error is ArgumentException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

/// <summary>The free and the total bytes of a volume.</summary>
internal sealed record VolumeSpace(long Free, long Total);
