namespace FedActors.Core.Protocol;

/// <summary>The serialised form of an update. It supports random access, so that an upload can resume at any byte.</summary>
internal interface IUpdateFile
{
    long Length { get; }

    /// <summary>Copies a range of the file.</summary>
    /// <param name="position">The offset in the file at which the range starts.</param>
    /// <param name="destination">The buffer, which is filled completely. The range must lie within the file.</param>
    void CopyTo(long position, Span<byte> destination);
}

/// <summary>An update that the site has already encoded. It is sent and stored in that encoding.</summary>
internal interface IEncodedUpdate : IUpdateFile
{
    /// <summary>The length of the file without its header.</summary>
    long BodyBytes { get; }

    void WriteTo(Stream destination);
}
