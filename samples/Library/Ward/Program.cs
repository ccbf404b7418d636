using FedActors;
using FedActors.Hosting;
using Microsoft.EntityFrameworkCore;
using Ward;

// A hospital's web application. It is a site of the federation, can start a run, and serves the newest model.
WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
string folder = Directory.CreateDirectory(builder.Configuration["Folder"] ?? "ward").FullName;
string modelFile = Path.Combine(folder, "model.safetensors");

builder.Services.AddDbContext<WardContext>(options => options.UseSqlite($"Data Source={Path.Combine(folder, "ward.db")}"));
builder.Services.AddFedActorsNode(node =>
{
    node.KeepsHostRunning = true;
    node.AddRows((WardContext db) => db.Patients.Select(patient => new { patient.Age, patient.Smoker, patient.Died }));
});
builder.Services.AddFederatedModel<Admission>(modelFile, reload: true);

WebApplication app = builder.Build();
using (IServiceScope scope = app.Services.CreateScope())
{
    scope.ServiceProvider.GetRequiredService<WardContext>().FillIfNew();
}

app.MapPost("/risk", (Admission admission, IFederatedModel<Admission> model) =>
    model.Current is null
        ? Results.Problem("No model has been trained yet.", statusCode: 503)
        : Results.Ok(model.Predict(admission)));

// Only the hospital that has an operator's kit can start runs. A real application would require authorization here.
if (app.Configuration["OperatorKit"] is { } kit)
{
    app.MapPost("/train", async (ILogger<Program> log, CancellationToken cancellation) =>
    {
        await using ClusterFederation cluster = await ClusterFederation.ConnectAsync(kit, log, cancellation);
        RunResult result = await cluster.RunAsync(Job.Classify(nameof(Patient.Died)) with { Rounds = 20 }, cancellation);
        result.Model.Save(modelFile);

        // A site withholds scores that rest on few patients. The AUC can then be missing, and a finding says why.
        double? auc = result.Scores.GetValueOrDefault("auc")?.Value;
        return new { Rounds = result.Rounds.Count, Sites = result.Rounds[^1].Contributors, Auc = auc, result.Findings };
    });
}

app.Run();
