namespace FedActors.Network.Identity;

/// <summary>
/// The rules for names. A site's name may be in any script. All other names keep to <see cref="PeerUrn.NameRule"/>.
/// </summary>
internal static class SiteNames
{
    private const string OtherScripts =
        ". A site's name may also have other letters, but no capitals, full-width forms or separate accents, within "
        + "63 bytes of UTF-8";

    public static bool IsName(string text) => PeerUrn.IsName(text);

    public static bool IsName(string text, PeerRole role) => IsName(text) || (role == PeerRole.Node && IsInOtherScript(text));

    /// <summary>Validates a name and returns it.</summary>
    /// <param name="role">The role of the name's holder; null for the name of a federation.</param>
    /// <exception cref="ArgumentException">The name is invalid. The message states the rule.</exception>
    public static string Require(string what, string name, PeerRole? role = null)
    {
        if (role is { } known ? IsName(name, known) : IsName(name))
        {
            return name;
        }

        // The name is truncated, so that accidentally pasted text is not echoed in full.
        string length = name.Length > PeerUrn.NameLengthMax ? $" ({name.Length} characters)" : "";
        throw new ArgumentException($"{what} is '{ShownText.Shorten(name, 80)}'{length}; allowed: {PeerUrn.NameRule}"
            + $"{(role == PeerRole.Node ? OtherScripts : "")}.");
    }

    private static bool IsInOtherScript(string text) =>
        text is [.., not '-'] && Encoding.UTF8.GetByteCount(text) <= PeerUrn.NameLengthMax
        && Rune.IsLetterOrDigit(text.EnumerateRunes().First()) && text.EnumerateRunes().All(IsOfName);

    /// <summary>Capitals are left out, because a name is also that of a folder, and some file systems ignore case.</summary>
    private static bool IsOfName(Rune letter) => letter.Value switch
    {
        '-' or (>= '0' and <= '9') => true,

        // These are second spellings of other letters: separate accents, the parts of Korean syllables, and compatibility forms.
        (>= 0x0300 and <= 0x036F) or 0x3099 or 0x309A or (>= 0x1100 and <= 0x11FF) or (>= 0xF900 and <= 0xFFFF) => false,

        // These are invisible.
        0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x3164 or >= 0xE0000 => false,
        _ => Rune.GetUnicodeCategory(letter) is UnicodeCategory.LowercaseLetter or UnicodeCategory.OtherLetter
            or UnicodeCategory.ModifierLetter or UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark,
    };
}
