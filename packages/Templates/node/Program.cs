using FedActors.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddFedActorsNode();             // uses the kit named in appsettings.json

var app = builder.Build();
app.MapFedActorsPage("/").AllowAnonymous();      // use RequireAuthorization() if other machines can reach this program
app.MapHealthChecks("/healthz");
app.Run();
