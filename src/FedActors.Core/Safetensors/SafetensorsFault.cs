using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Protocol;

/// <summary>
/// The reason why a safetensors file was refused. The names up to <see cref="MetadataIncompleteBuffer"/> match those of the
/// reference library.
/// </summary>
internal enum SafetensorsFault
{
    None,
    HeaderTooSmall,
    HeaderTooLarge,
    InvalidHeaderLength,
    InvalidHeader,
    InvalidHeaderDeserialization,

    /// <summary>Tensors overlap, leave a gap, do not begin at offset 0, or have an end offset below their start offset.</summary>
    InvalidOffset,

    /// <summary>The size implied by a tensor's shape and type differs from that implied by its offsets.</summary>
    TensorInvalidInfo,

    /// <summary>A tensor's size overflows 64 bits.</summary>
    ValidationOverflow,

    /// <summary>A tensor with sub-byte elements does not end on a byte boundary.</summary>
    MisalignedSlice,

    /// <summary>The file's length differs from the combined length of the header and the tensors.</summary>
    MetadataIncompleteBuffer,
    DuplicateName,
    TypeNotSupported,

    /// <summary>The tensors do not match the expected model, or have a shape that FedActors does not support.</summary>
    ShapeMismatch,
}

/// <summary>An invalid safetensors file, with a fault code and a human-readable message.</summary>
/// <param name="message">The error description. It can be very long, because it quotes names and shapes from the file.</param>
/// <param name="surplus">
/// The number of bytes beyond the size that the header describes; negative if bytes are missing, and 0 for other faults.
/// </param>
internal sealed class SafetensorsException(SafetensorsFault fault, string message, long surplus = 0) : Exception(message)
{
    // The maximum length of the short message. Names and shapes come from the file and can be millions of characters long.
    private const int MessageMax = 400;

    public SafetensorsFault Fault => fault;

    public long Surplus => surplus;

    /// <summary>The message, truncated to fit a log line or a reply.</summary>
    public string ShortMessage => ShownText.Shorten(Message, MessageMax, " ...");

    /// <summary>Converts this exception to one whose message includes the file's name and the fault code.</summary>
    internal MalformedInputException In(string source) => new(source, $"{Fault}: {ShortMessage}");
}

internal static class SafetensorsFaults
{
    /// <summary>Throws a <see cref="SafetensorsException"/> with this fault unless the condition holds.</summary>
    public static void Require(this SafetensorsFault fault, [DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless found)
    {
        if (!holds)
        {
            throw new SafetensorsException(fault, found.ToString());
        }
    }
}
