namespace Tidy.Tests;

/// <summary>Checks all committed files for text that would cause problems in another clone.</summary>
public sealed class CommittedTextTests
{
    [Fact]
    public void Files_name_no_machine_and_no_registry() => SourceTree.RequireNone(
        "A clone works anywhere.", SourceTree.Paths().Where(CommittedText.IsText).SelectMany(path => CommittedText.Check(path, SourceTree.Read(path))));

    [Fact]
    public void No_error_is_swallowed() => SourceTree.RequireNone(
        "An error that is caught is dealt with, or a comment says why nothing is to be done.", SourceTree.Sources.SelectMany(CommittedText.EmptyCatches));
}
