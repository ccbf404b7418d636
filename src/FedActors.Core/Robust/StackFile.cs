using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Robust;

/// <summary>
/// A file without a name for the updates that memory has no room for: however the process ends, the system takes it back. The same columns of
/// all updates lie side by side, so that a rule, which walks over the columns, reads the file from its beginning to its end.
/// </summary>
internal sealed class StackFile : IDisposable
{
    private const int BlockLength = KeptUpdates.BlockLengthMax;

    private readonly FileStream _stream;
    private readonly int _dimension, _rowsMax;

    /// <param name="directory">Where there is room for as many updates as a round may have.</param>
    public StackFile(string directory, int dimension, int rowsMax)
    {
        (_dimension, _rowsMax) = (dimension, rowsMax);
        string path = Path.Combine(directory, $"round-{Path.GetRandomFileName()}.updates");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Delete, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        _stream = new FileStream(path, options);
        File.Delete(path);
    }

    /// <summary>The place of one update, for one writer and any number of readers.</summary>
    public Row this[int row] => new(this, row);

    public void Dispose() => _stream.Dispose();

    public sealed class Row(StackFile file, int row) : IUpdateSource
    {
        private readonly SafeFileHandle _handle = file._stream.SafeFileHandle;

        public int Length => file._dimension;

        public void Read(int offset, Span<float> destination)
        {
            for (int length; !destination.IsEmpty; offset += length, destination = destination[length..])
            {
                length = Math.Min(destination.Length, BlockLength - (offset % BlockLength));
                Span<byte> bytes = MemoryMarshal.AsBytes(destination[..length]);
                for (int done = 0; done < bytes.Length;)
                {
                    int read = RandomAccess.Read(_handle, bytes[done..], PositionOf(offset) + done);
                    done += read > 0 ? read : throw new IOException("An update that was kept for the close of its round has been cut off.");
                }
            }
        }

        public void Write(int offset, ReadOnlySpan<float> values) => RandomAccess.Write(_handle, MemoryMarshal.AsBytes(values), PositionOf(offset));

        private long PositionOf(int offset) =>
            sizeof(float) * (((((long)offset / BlockLength * file._rowsMax) + row) * BlockLength) + (offset % BlockLength));
    }
}
