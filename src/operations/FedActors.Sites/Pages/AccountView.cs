using FedActors.Sites.Account;
using static FedActors.Sites.Pages.Html;

namespace FedActors.Sites.Pages;

/// <summary>The section of the site's page that says what <c>fedactors site budget</c> says.</summary>
internal static class AccountView
{
    public static Html Render(SiteRecords site) =>
        $"""<section id="account"><h2>Privacy account</h2>{RenderBody(site)}</section>""";

    /// <summary>A damaged ledger must not keep the steward from the page's requests.</summary>
    private static Html RenderBody(SiteRecords site)
    {
        try
        {
            string[] lines = [.. AccountText.Describe(SiteAccount.Read(site.ReadNode()))];
            return $"""
                <p><b>{lines[0]}</b></p>
                <details><summary>Budgets, charges and runs</summary>
                <div class="wide scroll"><pre>{lines.Skip(1).Select(line => Of($"{line}\n"))}</pre></div></details>
                """;
        }
        catch (Exception error)
            when (error is MalformedInputException or HoconException or IOException or UnauthorizedAccessException)
        {
            return $"""<p class="changed">What was disclosed about one person is unknown: {error.Message}</p>""";
        }
    }
}
