namespace FedActors.Core.Protocol;

/// <summary>The file of an update. Any part of it can be read again, so that an upload can resume at any byte.</summary>
public interface IUpdateFile
{
    long Length { get; }

    /// <summary>Writes a part of the file.</summary>
    /// <param name="position">Where in the file the part begins.</param>
    /// <param name="destination">Filled completely; the part lies within the file.</param>
    void CopyTo(long position, Span<byte> destination);
}

/// <summary>An update that the site's work has encoded already, and that is sent and stored in that form.</summary>
public interface IEncodedUpdate : IUpdateFile
{
    /// <summary>The length of the file without its header.</summary>
    long BodyBytes { get; }

    void WriteTo(Stream destination);
}
